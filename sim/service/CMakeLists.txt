atomix_find_sources(sources *.cpp)
list(FILTER sources EXCLUDE REGEX "^etcd/")  # a library of its own
set(cold ${sources})
list(FILTER cold INCLUDE REGEX "^(epilogues|operator|resources|workload)/")
list(REMOVE_ITEM sources ${cold})
atomix_simulation_library(atomix_service SOURCES ${sources} COLD_SOURCES ${cold} DEPENDS atomix_world atomix_record atomix_embedding)
