set(protos session.proto waiting.proto access/access.proto)
foreach(type IN LISTS ATOMIX_RESOURCE_TYPES)
  list(APPEND protos ${type}/${type}.proto)
endforeach()
atomix_protos(atomix_resources_protos ${protos})

# Programs need futures and callbacks also without a cluster.
atomix_find_sources(of_futures handle/callbacks/*.cpp)
list(APPEND of_futures handle/consistency.cpp handle/future_state.cpp handle/invoker.cpp machine/thrown_text.cpp)
atomix_library(atomix_futures SOURCES ${of_futures} DEPENDS atomix_base absl::strings absl::status absl::statusor)

# Clients need only the handles.
atomix_find_sources(of_handles *.cpp)
list(REMOVE_ITEM of_handles ${of_futures})
set(of_machines ${of_handles})
list(FILTER of_machines INCLUDE REGEX "^(host|local|machine|state)/|/machine/|/machine[a-z_]*\\.cpp$|^catalog")
list(REMOVE_ITEM of_machines state/parse_as_written.cpp)
list(REMOVE_ITEM of_handles ${of_machines})
atomix_library(atomix_handles SOURCES ${of_handles} DEPENDS atomix_futures atomix_resources_protos)
atomix_library(atomix_resources SOURCES ${of_machines} DEPENDS atomix_handles absl::btree absl::cord)
