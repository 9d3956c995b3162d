# Each wing is a library that links only what it may know: see README.md.
foreach(folder checker world guest service report)
  add_subdirectory(${folder})
endforeach()

set(ATOMIX_LIBRARY_PROFILE cold)
atomix_find_sources(of_run run/*.cpp)
atomix_simulation_library(atomix_sim SOURCES ${of_run} DEPENDS atomix_service atomix_report
                          PRIVATE_DEPENDS $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
atomix_find_sources(of_real real/*.cpp)
atomix_simulation_library(atomix_real SOURCES ${of_real} DEPENDS atomix_sim atomix_local_cluster PRIVATE_DEPENDS atomix::asio)
add_subdirectory(testing)
