# The simulated disk: needs nothing of the rest of sim/, and is used by the tests of raft/storage.
atomix_find_sources(of_disk disk/parts/*.cpp)
list(APPEND of_disk disk/disk.cpp disk/disk_copies.cpp disk/disk_names.cpp disk/pages.cpp)
atomix_library(atomix_disk SOURCES ${of_disk} DEPENDS atomix_storage)

add_subdirectory(checker)
add_subdirectory(report)

atomix_find_sources(sources *.cpp)
list(FILTER sources EXCLUDE REGEX "^(checker|guest|real|report|testing)/")
list(REMOVE_ITEM sources ${of_disk})
set(cold ${sources})
list(FILTER cold INCLUDE REGEX "^(epilogues|operator|resources|run|scenario|workload)/")
list(REMOVE_ITEM sources ${cold})
# toml++ is compiled into this source, so that users' tests need no further package.
set_source_files_properties(faults/plan_file.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
atomix_simulation_library(
  atomix_sim
  SOURCES ${sources}
  COLD_SOURCES ${cold}
  DEPENDS atomix_actors atomix_context atomix_embedding atomix_checker atomix_disk atomix_report ${ATOMIX_CAF} absl::any_invocable
  PRIVATE_DEPENDS $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)

block()
  set(ATOMIX_LIBRARY_PROFILE cold)
  atomix_find_sources(of_real real/*.cpp)
  atomix_simulation_library(atomix_real SOURCES ${of_real} DEPENDS atomix_sim atomix_local_cluster PRIVATE_DEPENDS atomix::asio)
  add_subdirectory(testing)
endblock()

add_subdirectory(guest)
