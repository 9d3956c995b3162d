# Each wing is a library that links only what it may know: see README.md.
foreach(wing checker world guest report)
  add_subdirectory(${wing})
endforeach()

set(ATOMIX_LIBRARY_PROFILE cold)
atomix_find_sources(of_run run/*.cpp)
atomix_simulation_library(atomix_run SOURCES ${of_run} DEPENDS atomix_world atomix_report
                          PRIVATE_DEPENDS $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
add_subdirectory(service)
atomix_find_sources(of_real real/*.cpp)
atomix_simulation_library(atomix_real SOURCES ${of_real} DEPENDS atomix_service atomix_local_cluster PRIVATE_DEPENDS atomix::asio)
add_subdirectory(testing)
