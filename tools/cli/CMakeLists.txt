# Options and child processes, for both programs and for tests.
set(of_cli address_check.cpp arguments.cpp failure.cpp os/child_process.cpp)
add_library(atomix_cli STATIC ${of_cli})
target_compile_definitions(atomix_cli PRIVATE ATOMIX_COMMON)
target_link_libraries(atomix_cli PUBLIC atomix_server_options PRIVATE atomix_options)
atomix_compile_as(atomix_cli program)

# The reader of etcd's snapshots, which is fuzzed.
set(of_etcd_snapshots import/bolt_file.cpp import/snapshot_source.cpp)
add_library(atomix_etcd_snapshots STATIC ${of_etcd_snapshots})
target_include_directories(atomix_etcd_snapshots PUBLIC "${PROJECT_SOURCE_DIR}")
target_compile_definitions(atomix_etcd_snapshots PRIVATE ATOMIX_COMMON)
target_link_libraries(atomix_etcd_snapshots PUBLIC atomix_resources_protos absl::statusor PRIVATE atomix_options absl::btree absl::strings OpenSSL::Crypto)
atomix_compile_as(atomix_etcd_snapshots library)

# Calls, for both programs: each links them with its own kind of the libraries.
set(of_calls call.cpp)
add_library(atomix_calls OBJECT ${of_calls})
target_compile_definitions(atomix_calls PRIVATE ATOMIX_COMMON)
target_link_libraries(atomix_calls PRIVATE atomix_command_line atomix_net_protos atomix_options atomix::asio OpenSSL::SSL)
atomix_compile_as(atomix_calls program)

# The atomix program.
atomix_find_sources(atomix_commands *.cpp)
list(REMOVE_ITEM atomix_commands ${of_cli} ${of_etcd_snapshots} ${of_calls})
add_executable(${program} ${atomix_commands})
set_target_properties(${program} PROPERTIES OUTPUT_NAME atomix)
target_link_libraries(
  ${program} PRIVATE atomix_calls atomix_cli atomix_server_main atomix_server atomix_admin atomix_server_options atomix_etcd atomix_etcd_snapshots atomix_command_line
                     atomix_local_cluster atomix_actors atomix_options ${ATOMIX_HTTP_CLIENT} Threads::Threads)
# The clients of `atomix bench` should cost little beside the servers.
if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
  set_source_files_properties(bench/load.cpp PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2> SKIP_PRECOMPILE_HEADERS ON)
endif()
atomix_compile_as(${program} program)
atomix_fast_allocator(${program})
