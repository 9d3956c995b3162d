# The checker of histories: needs no simulator, and of actors/ only the values.
atomix_find_sources(sources *.cpp)
atomix_simulation_library(
  atomix_checker
  SOURCES ${sources}
  DEPENDS atomix_history atomix_resources atomix_text absl::flat_hash_map absl::hash absl::int128 absl::strings absl::status absl::statusor)
