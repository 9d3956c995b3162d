# What both programs use, and tests.
add_library(
  atomix_command_line STATIC
  cli/arguments.cpp
  os/child_process.cpp
  os/inherited_signals.cpp
  os/memory_guard.cpp
  os/open_files.cpp
  cli/output.cpp
  server/server_config.cpp
  server/service_notices.cpp
  os/stop_signals.cpp
  cli/strict_arguments.cpp
  cli/text_checks.cpp)
target_include_directories(atomix_command_line PUBLIC "${PROJECT_SOURCE_DIR}")
target_compile_definitions(atomix_command_line PRIVATE ATOMIX_COMMON)
target_link_libraries(
  atomix_command_line PUBLIC atomix_config CLI11::CLI11 nlohmann_json::nlohmann_json absl::status absl::statusor absl::str_format absl::time
  PRIVATE atomix_options)
atomix_compile_as(atomix_command_line program)

# The HTTP server, for both programs.
atomix_find_sources(of_http http/*.cpp)
add_library(atomix_http STATIC ${of_http})
target_include_directories(atomix_http PUBLIC "${PROJECT_SOURCE_DIR}")
target_compile_definitions(atomix_http PRIVATE ATOMIX_COMMON)
target_link_libraries(
  atomix_http PUBLIC absl::statusor absl::strings
  PRIVATE atomix_options atomix_net_protos absl::inlined_vector absl::str_format atomix::asio OpenSSL::SSL PkgConfig::ATOMIX_HTTP2 atomix_http_parser)
include(CheckCXXSymbolExists)
set(CMAKE_REQUIRED_LIBRARIES PkgConfig::ATOMIX_HTTP2)
check_cxx_symbol_exists(nghttp2_option_set_stream_reset_rate_limit nghttp2/nghttp2.h ATOMIX_HAS_RESET_LIMIT)
unset(CMAKE_REQUIRED_LIBRARIES)
if(ATOMIX_HAS_RESET_LIMIT)
  target_compile_definitions(atomix_http PRIVATE ATOMIX_HAS_RESET_LIMIT)
endif()
# Tests link the protocols without sockets.
set_source_files_properties(http/connection.cpp http/listener.cpp http/threaded_port.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
atomix_compile_as(atomix_http library)

# etcd's API, for both programs. It is no part of the installed libraries.
get_property(installed GLOBAL PROPERTY ATOMIX_LIBRARIES)
atomix_protos(atomix_etcd_protos etcd/etcd.proto)
set_property(GLOBAL PROPERTY ATOMIX_LIBRARIES ${installed})
target_link_libraries(atomix_etcd_protos PUBLIC atomix_resources_protos)
atomix_find_sources(of_etcd etcd/*.cpp)
atomix_find_sources(of_simulated_port etcd/simulated/*.cpp)
list(REMOVE_ITEM of_etcd ${of_simulated_port})
add_library(atomix_etcd STATIC ${of_etcd})
target_include_directories(atomix_etcd PUBLIC "${PROJECT_SOURCE_DIR}")
target_compile_definitions(atomix_etcd PRIVATE ATOMIX_COMMON)
target_link_libraries(
  atomix_etcd PUBLIC atomix_etcd_protos atomix_net_protos atomix_http absl::inlined_vector absl::statusor absl::str_format
  PRIVATE atomix_options atomix::asio ${ATOMIX_CAF} nlohmann_json::nlohmann_json OpenSSL::SSL)
# Tests link the logic without the port.
set_source_files_properties(etcd/port.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
atomix_compile_as(atomix_etcd library)

# The reader of etcd's snapshots, which is fuzzed.
set(of_etcd_snapshots import/bolt_file.cpp import/snapshot_source.cpp)
add_library(atomix_etcd_snapshots STATIC ${of_etcd_snapshots})
target_include_directories(atomix_etcd_snapshots PUBLIC "${PROJECT_SOURCE_DIR}")
target_compile_definitions(atomix_etcd_snapshots PRIVATE ATOMIX_COMMON)
target_link_libraries(atomix_etcd_snapshots PUBLIC atomix_resources_protos absl::statusor PRIVATE atomix_options absl::btree absl::strings OpenSSL::Crypto)
atomix_compile_as(atomix_etcd_snapshots library)

# Servers and calls, for both programs: each links them with its own kind of the libraries.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS admin/page.html)
file(READ admin/page.html admin_page)
configure_file(admin/page.hpp.in "${PROJECT_BINARY_DIR}/generated/tools/admin/page.hpp" @ONLY)
add_library(
  atomix_serving OBJECT
  admin/admin_server.cpp
  admin/background_health.cpp
  admin/cluster_tables.cpp
  admin/metrics.cpp
  admin/overview.cpp
  admin/readiness.cpp
  admin/resource_tables.cpp
  cli/call.cpp
  cli/health_watch.cpp
  cli/members.cpp
  server/server_command.cpp
  server/server_run.cpp
  server/standard_error.cpp)
target_include_directories(atomix_serving SYSTEM PRIVATE "${PROJECT_BINARY_DIR}/generated")
target_compile_definitions(atomix_serving PRIVATE ATOMIX_COMMON)
target_link_libraries(atomix_serving PRIVATE atomix_command_line atomix_options atomix::asio OpenSSL::SSL
                                             protobuf::libprotobuf)
atomix_compile_as(atomix_serving program)

# The atomix program.
file(GLOB atomix_commands CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" bench/*.cpp cluster/*.cpp jobs/*.cpp
     import/*.cpp resources/*.cpp)
list(REMOVE_ITEM atomix_commands ${of_etcd_snapshots})
list(APPEND atomix_commands cli/follow.cpp cli/kept_arguments.cpp cli/password_input.cpp cli/value_argument.cpp main.cpp os/process_tree.cpp
     simulator.cpp)
# In somebody else's project `atomix` may be a target of theirs. The file has that name in any case.
set(program atomix)
if(NOT PROJECT_IS_TOP_LEVEL)
  set(program atomix_program)
endif()
add_executable(${program} ${atomix_commands})
set_target_properties(${program} PROPERTIES OUTPUT_NAME atomix)
target_link_libraries(
  ${program} PRIVATE atomix_serving atomix_etcd atomix_etcd_snapshots atomix_command_line atomix_local_cluster atomix_actors atomix_options
                     ${ATOMIX_HTTP_CLIENT} Threads::Threads)

# The simulator: the same libraries, built with fault points and planted bugs.
# It runs real servers too, of either kind.
file(GLOB simulator_commands CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" sim/*.cpp)
# The clients of etcd's port in campaigns, which a test runs too.
add_library(atomix_simulated_port STATIC ${of_simulated_port})
target_link_libraries(atomix_simulated_port PUBLIC atomix_etcd atomix_sim PRIVATE atomix_options nlohmann_json::nlohmann_json ${ATOMIX_HTTP_CLIENT})
atomix_compile_as(atomix_simulated_port program)
add_executable(atomix-sim simulator_main.cpp ${simulator_commands})
target_link_libraries(atomix-sim PRIVATE atomix_serving atomix_simulated_port atomix_etcd atomix_command_line atomix_checker atomix_testing atomix_real atomix_options atomix::asio
                                         Threads::Threads)
# The clients of `atomix bench` should cost little beside the servers.
if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
  set_source_files_properties(bench/load.cpp PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2> SKIP_PRECOMPILE_HEADERS ON)
endif()
atomix_compile_as(${program} program)
atomix_compile_as(atomix-sim program)
atomix_fast_allocator(${program})
atomix_fast_allocator(atomix-sim)
if(ATOMIX_INSTALL)
  install(TARGETS ${program} atomix-sim RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT server)
endif()

if(ATOMIX_PEERS)
  add_subdirectory(benchmarks/competitors)
endif()
