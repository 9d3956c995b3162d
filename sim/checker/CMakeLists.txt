# The checker of histories: needs neither the simulator nor actors.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *.cpp)
atomix_simulation_library(
  atomix_checker
  SOURCES ${sources}
  DEPENDS atomix_resources absl::flat_hash_map absl::strings absl::status absl::statusor)
