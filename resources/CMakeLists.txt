set(protos session.proto access/access.proto)
foreach(type IN LISTS ATOMIX_RESOURCE_TYPES)
  list(APPEND protos ${type}/${type}.proto)
endforeach()
atomix_protos(atomix_resources_protos ${protos})

file(GLOB sources_of_types CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" */*.cpp)
# The simulator plants bugs in these, or counts what they come by.
set(machines_with_bugs election/machine.cpp lock/machine.cpp map/machine.cpp value/machine.cpp)
list(REMOVE_ITEM sources_of_types ${machines_with_bugs})
atomix_library(
  atomix_resources
  SOURCES session_table.cpp ${machines_with_bugs}
  COMMON catalog.cpp
         consistency.cpp
         directory.cpp
         handle.cpp
         invoker.cpp
         local_invoker.cpp
         local_port.cpp
         resource_names.cpp
         sliced_state.cpp
         subscription.cpp
         ${sources_of_types}
  DEPENDS atomix_base atomix_resources_protos absl::strings absl::status absl::statusor)
