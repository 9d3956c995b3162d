set(protos session.proto access/access.proto)
foreach(type IN LISTS ATOMIX_RESOURCE_TYPES)
  list(APPEND protos ${type}/${type}.proto)
endforeach()
atomix_protos(atomix_resources_protos ${protos})

# The simulator plants bugs in these, or counts what they come by.
set(with_probes host/command_planner.cpp host/session_table.cpp
                election/machine.cpp lock/machine.cpp map/machine.cpp value/machine.cpp)
file(GLOB_RECURSE common CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *.cpp)
list(REMOVE_ITEM common ${with_probes})
atomix_library(
  atomix_resources
  SOURCES ${with_probes}
  COMMON ${common}
  DEPENDS atomix_base atomix_resources_protos absl::strings absl::status absl::statusor)
