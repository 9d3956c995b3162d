set(ATOMIX_LIBRARY_PROFILE library)
atomix_find_sources(sources *.cpp)
list(FILTER sources EXCLUDE REGEX "^etcd/")  # a library of its own
set(cold ${sources})
list(FILTER cold INCLUDE REGEX "^(epilogues|operator|resources|run|scenario|workload)/")
list(REMOVE_ITEM sources ${cold})
atomix_simulation_library(atomix_service SOURCES ${sources} COLD_SOURCES ${cold}
                          DEPENDS atomix_run atomix_machine_models atomix_embedding
                          PRIVATE_DEPENDS $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
