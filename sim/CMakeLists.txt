# The simulated disk: needs nothing of the rest of sim/, and is used by the tests of raft/storage.
set(of_disk disk/disk.cpp disk/disk_settle.cpp disk/pages.cpp)
atomix_library(atomix_disk SOURCES ${of_disk} DEPENDS atomix_storage)

add_subdirectory(checker)
add_subdirectory(report)

atomix_find_sources(sources *.cpp)
list(FILTER sources EXCLUDE REGEX "^(checker|report|testing)/")
list(REMOVE_ITEM sources ${of_disk})
atomix_simulation_library(
  atomix_sim
  SOURCES ${sources}
  DEPENDS atomix_actors atomix_checker atomix_disk atomix_report atomix::caf absl::any_invocable
  PRIVATE_DEPENDS $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)

add_subdirectory(testing)
