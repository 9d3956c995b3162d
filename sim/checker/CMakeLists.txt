# The checker of histories: needs no simulator, and of actors/ only the values.
atomix_find_sources(sources *.cpp)
atomix_find_sources(of_machines models/machine_*.cpp)
list(REMOVE_ITEM sources ${of_machines})
atomix_simulation_library(
  atomix_checker
  SOURCES ${sources}
  DEPENDS atomix_history atomix_text absl::flat_hash_map absl::hash absl::int128 absl::strings absl::status absl::statusor)

# Machines as models. A program that links this library also has those of the built-in types, such as machine:lock.
# The option is given as a library, so that it reaches every such program.
set(ATOMIX_LIBRARY_PROFILE cold)
atomix_simulation_library(atomix_machine_models SOURCES ${of_machines} DEPENDS atomix_checker atomix_resources)
target_link_libraries(atomix_machine_models PRIVATE -Wl,--undefined=atomix_has_machine_models)
