# What users see of the project, the same after find_package(atomix), add_subdirectory and FetchContent: the headers
# below <atomix/...>, and the targets atomix::client, atomix::server and atomix::testing.
set(ATOMIX_INCLUDE_DIR "${PROJECT_BINARY_DIR}/include")

# Public headers and what they include. None of them shows CAF, and only those for authors of machines
# show Protobuf; the CTest `examples.headers` compiles each alone.
set(ATOMIX_PUBLIC_HEADERS
    actors/client.hpp
    actors/member_status.hpp
    actors/recovery.hpp
    actors/replica.hpp
    actors/version.hpp
    net/tls_options.hpp
    raft/base/check.hpp
    raft/base/ids.hpp
    raft/base/prng.hpp
    raft/base/queue_level.hpp
    raft/base/shared_bytes.hpp
    raft/base/strong.hpp
    resources/access/access.hpp
    resources/answer_limit.hpp
    resources/callback_queue.hpp
    resources/codec.hpp
    resources/consistency.hpp
    resources/direct_port.hpp
    resources/frozen_map.hpp
    resources/future.hpp
    resources/handle.hpp
    resources/invoker.hpp
    resources/large_map.hpp
    resources/listeners.hpp
    resources/listening.hpp
    resources/local_invoker.hpp
    resources/local_port.hpp
    resources/lookup_cache.hpp
    resources/machine.hpp
    resources/machine_host.hpp
    resources/machine_registry.hpp
    resources/reply.hpp
    resources/session_table.hpp
    resources/state.hpp
    resources/state_hash.hpp
    resources/state_reader.hpp
    resources/subscription.hpp
    resources/time_to_live.hpp
    resources/timers.hpp
    resources/typed_machine_host.hpp
    sim/checker/cat.hpp
    sim/checker/check.hpp
    sim/checker/history.hpp
    sim/checker/machine_model.hpp
    sim/checker/machine_walks.hpp
    sim/checker/machine_words.hpp
    sim/checker/model.hpp
    sim/checker/search.hpp
    sim/checker/shared.hpp
    sim/checker/stand_ins.hpp
    sim/checker/value.hpp
    sim/testing/checked_machine.hpp
    sim/testing/client.hpp
    sim/testing/experiment.hpp
    sim/testing/plan.hpp
    sim/testing/rapidcheck.hpp
    sim/testing/result.hpp
    sim/testing/task.hpp
    sim/testing/testing.hpp)
# Of each resource type its handle: lock/lock.hpp, map/map.hpp with map/map_base.hpp.
foreach(type IN LISTS ATOMIX_RESOURCE_TYPES)
  file(GLOB handle CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}" "${PROJECT_SOURCE_DIR}/resources/${type}/${type}*.hpp")
  list(APPEND ATOMIX_PUBLIC_HEADERS ${handle})
endforeach()

# A copy in which the headers name each other from where they are: "../../resources/handle.hpp", not
# "resources/handle.hpp", which may be a file of the user's.
foreach(header IN LISTS ATOMIX_PUBLIC_HEADERS)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/${header}")
  cmake_path(GET header PARENT_PATH folder)
  string(REGEX REPLACE "[^/]+" ".." root "${folder}")
  file(READ "${PROJECT_SOURCE_DIR}/${header}" text)
  string(REPLACE "#include \"" "#include \"${root}/" text "${text}")
  set(before "")
  if(EXISTS "${ATOMIX_INCLUDE_DIR}/atomix/${header}")
    file(READ "${ATOMIX_INCLUDE_DIR}/atomix/${header}" before)
  endif()
  if(NOT text STREQUAL before)
    file(WRITE "${ATOMIX_INCLUDE_DIR}/atomix/${header}" "${text}")
  endif()
endforeach()

# Umbrella headers, <atomix/lock.hpp> and so on: what users write.
foreach(door client recovery replica version)
  set(atomix_door_${door} actors/${door}.hpp)
endforeach()
set(atomix_door_local_replica resources/local_invoker.hpp)
set(atomix_door_testing sim/testing/testing.hpp)
set(atomix_door_testing_rapidcheck sim/testing/rapidcheck.hpp)
foreach(resource IN LISTS ATOMIX_RESOURCE_TYPES ITEMS access)
  set(atomix_door_${resource} resources/${resource}/${resource}.hpp)
endforeach()
set(plain_doors codec consistency future handle listeners machine machine_registry reply)
foreach(plain IN LISTS plain_doors)
  set(atomix_door_${plain} resources/${plain}.hpp)
endforeach()
set(ATOMIX_DOORS access client local_replica recovery replica testing testing_rapidcheck version ${ATOMIX_RESOURCE_TYPES} ${plain_doors})
foreach(door IN LISTS ATOMIX_DOORS)
  set(ATOMIX_DOOR_TARGET "${atomix_door_${door}}")
  configure_file("${PROJECT_SOURCE_DIR}/cmake/door.hpp.in" "${ATOMIX_INCLUDE_DIR}/atomix/${door}.hpp" @ONLY)
  # For tests here that include examples/: leads to the sources.
  configure_file("${PROJECT_SOURCE_DIR}/cmake/door.hpp.in" "${PROJECT_BINARY_DIR}/doors/atomix/${door}.hpp" @ONLY)
endforeach()

# Nothing is left of a header that is no longer one of these.
file(GLOB_RECURSE old_headers RELATIVE "${ATOMIX_INCLUDE_DIR}/atomix" "${ATOMIX_INCLUDE_DIR}/atomix/*")
list(TRANSFORM ATOMIX_DOORS APPEND .hpp OUTPUT_VARIABLE door_headers)
list(REMOVE_ITEM old_headers ${ATOMIX_PUBLIC_HEADERS} ${door_headers})
foreach(header IN LISTS old_headers)
  file(REMOVE "${ATOMIX_INCLUDE_DIR}/atomix/${header}")
endforeach()

# `#include "resources/lock/lock.hpp"` works too, after everything else has been searched: a resources/ or a lock.hpp
# of the user's comes first. Where `include` is our folder of headers, as INTERFACE says it.
function(atomix_show_headers target interface include)
  if(NOT IS_ABSOLUTE "${include}")
    string(PREPEND include "$<INSTALL_PREFIX>/")
  endif()
  target_include_directories(${target} SYSTEM INTERFACE "$<${interface}:${include}>")
  target_compile_options(
    ${target} INTERFACE "$<${interface}:$<$<COMPILE_LANGUAGE:CXX>:-idirafter${include}/atomix>>")
endfunction()

# atomix::NAME: of LIBRARY, and all that it needs, only what there is to link. CMake refuses a program with two worlds.
set(ATOMIX_PUBLIC_TARGETS "")
foreach(door client:atomix_actors:real server:atomix_actors:real testing:atomix_testing:simulated)
  string(REPLACE ":" ";" door "${door}")
  list(GET door 0 name)
  list(GET door 1 library)
  list(GET door 2 world)
  set(target atomix_public_${name})
  add_library(${target} INTERFACE)
  add_library(atomix::${name} ALIAS ${target})
  target_link_libraries(${target} INTERFACE $<LINK_ONLY:${library}> absl::status absl::statusor absl::strings
                                            protobuf::libprotobuf Threads::Threads)
  target_compile_features(${target} INTERFACE cxx_std_20)
  atomix_show_headers(${target} BUILD_INTERFACE "${ATOMIX_INCLUDE_DIR}")
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${name} INTERFACE_ATOMIX_WORLD ${world}
                                             COMPATIBLE_INTERFACE_STRING ATOMIX_WORLD)
  list(APPEND ATOMIX_PUBLIC_TARGETS ${target})
endforeach()
target_compile_definitions(atomix_public_testing INTERFACE ATOMIX_SIMULATION)
