# The checker of histories: needs neither the simulator nor actors.
atomix_find_sources(sources *.cpp)
atomix_simulation_library(
  atomix_checker
  SOURCES ${sources}
  DEPENDS atomix_resources absl::flat_hash_map absl::strings absl::status absl::statusor)
