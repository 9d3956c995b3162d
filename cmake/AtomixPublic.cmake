# What users see of the project, the same after find_package(atomix), add_subdirectory and FetchContent: the headers
# below <atomix/...>, and the targets atomix::client, atomix::client_only, atomix::server and atomix::testing.
set(ATOMIX_INCLUDE_DIR "${PROJECT_BINARY_DIR}/include")

# Public headers and what they include. Only <atomix/caf.hpp> shows CAF, and only those for authors of machines
# show Protobuf; the CTest `examples.headers` compiles each alone.
set(ATOMIX_PUBLIC_HEADERS
    actors/admin/administration.hpp
    actors/asio_operations.hpp
    actors/admin/cluster_init.hpp
    actors/base/cluster_view.hpp
    actors/base/member_status.hpp
    actors/base/session_label.hpp
    actors/base/version.hpp
    actors/client.hpp
    actors/history/observed.hpp
    actors/history/shared.hpp
    actors/history/value.hpp
    actors/program/callback_handle.hpp
    actors/program/channel.hpp
    actors/program/context.hpp
    actors/program/datagram.hpp
    actors/program/node_address.hpp
    actors/program/resource_actor.hpp
    actors/program/task.hpp
    actors/recovery.hpp
    actors/replica.hpp
    actors/run.hpp
    net/tls_options.hpp
    raft/base/blocking.hpp
    raft/base/check.hpp
    raft/base/forks.hpp
    raft/base/ids.hpp
    raft/base/member_kind.hpp
    raft/base/prng.hpp
    raft/base/queue_level.hpp
    raft/base/shared_bytes.hpp
    raft/base/signal_mask.hpp
    raft/base/signals.hpp
    raft/base/strong.hpp
    raft/storage/file_system.hpp
    resources/access/access.hpp
    resources/handle/call_control.hpp
    resources/handle/callbacks/callback_guard.hpp
    resources/handle/callbacks/callback_queue.hpp
    resources/handle/callbacks/callback_scope.hpp
    resources/handle/callbacks/callback_site.hpp
    resources/handle/codec.hpp
    resources/handle/collection.hpp
    resources/handle/consistency.hpp
    resources/handle/direct_port.hpp
    resources/handle/fenced_grant.hpp
    resources/handle/fencing/held_guards.hpp
    resources/handle/future.hpp
    resources/handle/future_state.hpp
    resources/handle/handle.hpp
    resources/handle/invoker.hpp
    resources/handle/listening.hpp
    resources/handle/of.hpp
    resources/handle/callbacks/off_loop.hpp
    resources/handle/reply.hpp
    resources/handle/result.hpp
    resources/handle/shared_observers.hpp
    resources/handle/subscription.hpp
    resources/handle/time_limit.hpp
    resources/handle/time_to_live.hpp
    resources/host/batch_order.hpp
    resources/host/command_planner.hpp
    resources/host/directory.hpp
    resources/host/event_audience.hpp
    resources/host/machine_contexts.hpp
    resources/host/machine_facts.hpp
    resources/host/machine_hooks.hpp
    resources/host/machine_host.hpp
    resources/host/machine_registry.hpp
    resources/host/session_table.hpp
    resources/host/migration_context.hpp
    resources/host/time_of_day.hpp
    resources/host/timers.hpp
    resources/host/typed_machine_host.hpp
    resources/host/versioned_machine.hpp
    resources/leadership/leadership.hpp
    resources/leadership/shards.hpp
    resources/local/local_invoker.hpp
    resources/local/local_port.hpp
    resources/machine/answer_limit.hpp
    resources/machine/contexts.hpp
    resources/machine/declared_reply.hpp
    resources/machine/failed_commands.hpp
    resources/machine/holder.hpp
    resources/machine/hook_check.hpp
    resources/machine/key_range.hpp
    resources/machine/listener_command.hpp
    resources/machine/listeners.hpp
    resources/machine/machine.hpp
    resources/machine/machine_check.hpp
    resources/machine/op_list.hpp
    resources/machine/revisions.hpp
    resources/machine/revocation.hpp
    resources/machine/state_hash.hpp
    resources/machine/temporary.hpp
    resources/machine/versions.hpp
    resources/map/layered_map.hpp
    resources/state/frozen_map.hpp
    resources/state/large_map.hpp
    resources/state/lookup_cache.hpp
    resources/state/parse_as_written.hpp
    resources/state/state.hpp
    resources/state/state_check.hpp
    resources/state/state_fields.hpp
    resources/state/state_reader.hpp
    resources/state/state_shape.hpp
    resources/state/state_slice.hpp
    resources/state/state_version.hpp
    server/server_main.hpp
    sim/checker/check.hpp
    sim/checker/history/cat.hpp
    sim/checker/history/history.hpp
    sim/checker/history/verdict.hpp
    sim/checker/models/machine_model.hpp
    sim/checker/models/machine_walks.hpp
    sim/checker/models/machine_words.hpp
    sim/checker/models/model.hpp
    sim/checker/models/stand_ins.hpp
    sim/checker/search/search.hpp
    sim/guest/settings/command_options.hpp
    sim/service/resources/user_type.hpp
    sim/testing/checked_machine.hpp
    sim/testing/client.hpp
    sim/testing/command.hpp
    sim/testing/experiment.hpp
    sim/testing/generated_operations.hpp
    sim/testing/nodes.hpp
    sim/testing/linearizability.hpp
    sim/testing/plan.hpp
    sim/testing/rapidcheck.hpp
    sim/testing/result.hpp
    sim/testing/search.hpp
    sim/testing/task.hpp
    sim/testing/testing.hpp)
# Of each resource type its handle: lock/lock.hpp, map/map.hpp with map/map_base.hpp.
foreach(type IN LISTS ATOMIX_RESOURCE_TYPES)
  file(GLOB handle CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}" "${PROJECT_SOURCE_DIR}/resources/${type}/${type}*.hpp")
  list(APPEND ATOMIX_PUBLIC_HEADERS ${handle})
endforeach()

# A copy in which the headers name each other from where they are: "../../resources/handle/handle.hpp", not
# "resources/handle/handle.hpp", which may be a file of the user's.
# Only <atomix/NAME.hpp> is meant for users, so the first comment of every other copy says that it is internal.
set(ATOMIX_INTERNAL_HEADERS "")  # their names are internal too, and not only their paths
set(internal_path "// This path is internal: include a header <atomix/NAME.hpp>.\n")
foreach(header IN LISTS ATOMIX_PUBLIC_HEADERS)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/${header}")
  cmake_path(GET header PARENT_PATH folder)
  string(REGEX REPLACE "[^/]+" ".." root "${folder}")
  file(READ "${PROJECT_SOURCE_DIR}/${header}" text)
  string(REPLACE "#include \"" "#include \"${root}/" text "${text}")
  if(text MATCHES "\n/// Internal: ")
    list(APPEND ATOMIX_INTERNAL_HEADERS ${header})
  else()
    string(REPLACE "Apache-2.0\n" "Apache-2.0\n${internal_path}" text "${text}")
  endif()
  set(before "")
  if(EXISTS "${ATOMIX_INCLUDE_DIR}/atomix/${header}")
    file(READ "${ATOMIX_INCLUDE_DIR}/atomix/${header}" before)
  endif()
  if(NOT text STREQUAL before)
    file(WRITE "${ATOMIX_INCLUDE_DIR}/atomix/${header}" "${text}")
  endif()
endforeach()

# Umbrella headers, <atomix/lock.hpp> and so on: what users write. Each only includes HEADER.
set(ATOMIX_UMBRELLAS "")  # NAME:HEADER
macro(atomix_umbrella name header)
  list(APPEND ATOMIX_UMBRELLAS ${name}.hpp:${header})
  set(included ${header})
  configure_file("${PROJECT_SOURCE_DIR}/cmake/umbrella.hpp.in" "${ATOMIX_INCLUDE_DIR}/atomix/${name}.hpp" @ONLY)
  # For tests here that include examples/: leads to the sources.
  configure_file("${PROJECT_SOURCE_DIR}/cmake/umbrella.hpp.in" "${PROJECT_BINARY_DIR}/umbrellas/atomix/${name}.hpp" @ONLY)
endmacro()
foreach(header actors/client actors/recovery actors/replica actors/base/version resources/handle/codec
               resources/handle/consistency resources/handle/future resources/handle/handle resources/handle/reply
               resources/handle/of resources/host/machine_registry resources/machine/listeners actors/admin/administration
               resources/state/large_map sim/testing/testing actors/program/context actors/program/task actors/run
               raft/base/signals sim/testing/command sim/testing/search resources/handle/callbacks/callback_scope
               resources/leadership/leadership resources/leadership/shards server/server_main)
  cmake_path(GET header FILENAME name)
  atomix_umbrella(${name} ${header}.hpp)
endforeach()
foreach(type IN LISTS ATOMIX_RESOURCE_TYPES ITEMS access)
  atomix_umbrella(${type} resources/${type}/${type}.hpp)
endforeach()
atomix_umbrella(machine resources/machine/versions.hpp)  # with resources/machine/machine.hpp
atomix_umbrella(asio actors/asio_operations.hpp)
atomix_umbrella(caf actors/program/resource_actor.hpp)
atomix_umbrella(local_replica resources/local/local_invoker.hpp)
atomix_umbrella(testing_rapidcheck sim/testing/rapidcheck.hpp)

# Nothing is left of a header that is no longer one of these.
file(GLOB_RECURSE old_headers RELATIVE "${ATOMIX_INCLUDE_DIR}/atomix" "${ATOMIX_INCLUDE_DIR}/atomix/*")
list(TRANSFORM ATOMIX_UMBRELLAS REPLACE ":.*" "" OUTPUT_VARIABLE umbrellas)
list(REMOVE_ITEM old_headers ${ATOMIX_PUBLIC_HEADERS} ${umbrellas})
foreach(header IN LISTS old_headers)
  file(REMOVE "${ATOMIX_INCLUDE_DIR}/atomix/${header}")
endforeach()

# `include` is our folder of headers, as INTERFACE says it.
function(atomix_show_headers target interface include)
  if(NOT IS_ABSOLUTE "${include}")
    string(PREPEND include "$<INSTALL_PREFIX>/")
  endif()
  target_include_directories(${target} SYSTEM INTERFACE "$<${interface}:${include}>")
endfunction()

set(of_server atomix_context,atomix_embedding)
if(ATOMIX_PROGRAMS)
  string(APPEND of_server ,atomix_server_main)
endif()
# NAME:LIBRARIES:WORLD. atomix::NAME only links the libraries. CMake refuses a program that links both worlds.
set(ATOMIX_PUBLIC_TARGETS "")
foreach(public client:atomix_client,atomix_context,atomix_embedding:real client_only:atomix_client,atomix_context:real
               server:${of_server}:real testing:atomix_testing:simulated)
  string(REPLACE ":" ";" public "${public}")
  list(GET public 0 name)
  list(GET public 1 library)
  string(REPLACE "," ";" library "${library}")
  list(TRANSFORM library REPLACE "(.+)" "$<LINK_ONLY:\\1>")
  list(GET public 2 world)
  set(target atomix_public_${name})
  add_library(${target} INTERFACE)
  add_library(atomix::${name} ALIAS ${target})
  target_link_libraries(${target} INTERFACE ${library} absl::status absl::statusor absl::strings
                                            protobuf::libprotobuf Threads::Threads)
  target_compile_features(${target} INTERFACE cxx_std_23)
  target_compile_definitions(${target} INTERFACE ${ATOMIX_ABSEIL_DEFINITIONS})
  atomix_show_headers(${target} BUILD_INTERFACE "${ATOMIX_INCLUDE_DIR}")
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${name} INTERFACE_ATOMIX_WORLD ${world}
                                             COMPATIBLE_INTERFACE_STRING ATOMIX_WORLD)
  # Protobuf keeps pointers into a plugin that has our libraries, so its code has to stay when it is closed.
  target_link_options(${target} INTERFACE "$<$<NOT:$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>>:LINKER:-z,nodelete>")
  if(ATOMIX_OWN_CAF)
    target_compile_definitions(${target} INTERFACE ATOMIX_OWN_CAF)
  endif()
  list(APPEND ATOMIX_PUBLIC_TARGETS ${target})
endforeach()
# Embedded replicas refer to their admin port by a weak symbol, which alone takes nothing from an archive.
if(ATOMIX_PROGRAMS)
  target_link_options(atomix_public_server INTERFACE LINKER:-u,atomix_admin_port)
endif()
target_compile_definitions(atomix_public_testing INTERFACE ATOMIX_SIMULATION)
# Shared libraries need functions of std::string, and our archives have copies of them. mold and lld take the first
# that they see, with the server's code around it, unless the C++ library comes before the archives.
foreach(target atomix_public_client atomix_public_client_only)
  target_link_options(${target} INTERFACE LINKER:-lstdc++)
endforeach()
