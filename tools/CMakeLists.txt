# What both programs use, and tests.
add_library(
  atomix_command_line STATIC
  arguments.cpp
  child_process.cpp
  inherited_signals.cpp
  invisible_text.cpp
  open_files.cpp
  output.cpp
  quantities.cpp
  server_config.cpp
  service_notices.cpp
  stop_signals.cpp
  strict_arguments.cpp)
target_include_directories(atomix_command_line PUBLIC "${PROJECT_SOURCE_DIR}")
target_compile_definitions(atomix_command_line PRIVATE ATOMIX_COMMON)
target_link_libraries(
  atomix_command_line PUBLIC CLI11::CLI11 nlohmann_json::nlohmann_json absl::status absl::statusor absl::str_format absl::time
  PRIVATE atomix_options)
atomix_compile_as(atomix_command_line program)

# Servers and calls, for both programs: each links them with its own kind of the libraries.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS admin/page.html)
file(READ admin/page.html admin_page)
configure_file(admin/page.hpp.in "${PROJECT_BINARY_DIR}/generated/tools/admin/page.hpp" @ONLY)
add_library(
  atomix_serving OBJECT
  admin/admin_server.cpp
  admin/background_health.cpp
  admin/metrics.cpp
  admin/overview.cpp
  admin/readiness.cpp
  call.cpp
  health_watch.cpp
  local_cluster.cpp
  members.cpp
  server_command.cpp
  server_run.cpp)
target_include_directories(atomix_serving SYSTEM PRIVATE "${PROJECT_BINARY_DIR}/generated")
target_compile_definitions(atomix_serving PRIVATE ATOMIX_COMMON)
target_link_libraries(atomix_serving PRIVATE atomix_command_line atomix_options atomix::asio OpenSSL::SSL
                                             PkgConfig::ATOMIX_HTTP protobuf::libprotobuf)
atomix_compile_as(atomix_serving program)

# The atomix program.
set(atomix_commands
    access_command.cpp
    backup.cpp
    backup_sources.cpp
    backup_target.cpp
    bench_command.cpp
    bus_server.cpp
    command_input.cpp
    command_work.cpp
    failover.cpp
    follow.cpp
    held_command.cpp
    job_front.cpp
    kept_arguments.cpp
    load.cpp
    leader_command.cpp
    lock_hold.cpp
    lock_run.cpp
    lock_wait.cpp
    log_command.cpp
    main.cpp
    member_command.cpp
    message_commands.cpp
    partner.cpp
    process_tree.cpp
    recover_command.cpp
    resource_command.cpp
    simulator.cpp
    snapshot_command.cpp
    start_commands.cpp
    status_command.cpp
    task_runner.cpp
    top_command.cpp
    value_argument.cpp
    waiting_command.cpp)
list(TRANSFORM ATOMIX_RESOURCE_TYPES APPEND _command.cpp OUTPUT_VARIABLE verbs_of_types)
list(APPEND atomix_commands ${verbs_of_types})
# In somebody else's project `atomix` may be a target of theirs. The file has that name in any case.
set(program atomix)
if(NOT PROJECT_IS_TOP_LEVEL)
  set(program atomix_program)
endif()
add_executable(${program} ${atomix_commands})
set_target_properties(${program} PROPERTIES OUTPUT_NAME atomix)
target_link_libraries(
  ${program} PRIVATE atomix_serving atomix_command_line atomix_actors atomix_options Threads::Threads)

# The simulator: the same libraries, built with fault points and planted bugs.
# It runs real servers too, of either kind.
set(simulator_commands
    check_command.cpp
    sim_campaign.cpp
    sim_command.cpp
    sim_failure.cpp
    sim_probes.cpp
    sim_report.cpp
    sim_text.cpp
    sim_totals.cpp
    simulator_main.cpp
    torture/fault_network.cpp
    torture/judgement.cpp
    torture/member_logs.cpp
    torture/proxied_connection.cpp
    torture/real_clients.cpp
    torture/real_faults.cpp
    torture/torture_record.cpp
    torture/torture_run.cpp
    torture_command.cpp)
add_executable(atomix-sim ${simulator_commands})
target_link_libraries(atomix-sim PRIVATE atomix_serving atomix_command_line atomix_checker atomix_sim atomix_options atomix::asio
                                         Threads::Threads)
atomix_compile_as(${program} program)
atomix_compile_as(atomix-sim program)
# The clients of `atomix bench` should cost little beside the servers.
set_source_files_properties(load.cpp PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2> SKIP_PRECOMPILE_HEADERS ON)
atomix_fast_allocator(${program})
atomix_fast_allocator(atomix-sim)
if(ATOMIX_INSTALL)
  install(TARGETS ${program} atomix-sim RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT server)
endif()

if(ATOMIX_PEERS)
  add_subdirectory(peers)
endif()
