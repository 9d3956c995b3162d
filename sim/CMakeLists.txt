# The simulated disk: needs nothing of the rest of sim/, and is used by the tests of raft/storage.
atomix_library(
  atomix_disk
  SOURCES disk/disk.cpp disk/disk_settle.cpp disk/pages.cpp
  DEPENDS atomix_storage)

add_subdirectory(checker)
add_subdirectory(report)

file(GLOB sources_of_types CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" resources/*/*.cpp)
atomix_simulation_library(
  atomix_sim
  SOURCES
    engine/coordinator.cpp
    engine/event_queue.cpp
    engine/process.cpp
    engine/random_delay.cpp
    engine/trace.cpp
    engine/world.cpp
    resources/call_generator.cpp
    resources/exclusive_holders.cpp
    resources/operation_words.cpp
    resources/resource_type.cpp
    resources/specified_machine.cpp
    resources/edn_values.cpp
    ${sources_of_types}
    recording/recorder.cpp
    recording/recorder_log.cpp
    recording/wire_words.cpp
    network/links.cpp
    network/network.cpp
    network/network_traffic.cpp
    disk/disk_worker.cpp
    disk/log_damage.cpp
    history/fault_free_checks.cpp
    history/history.cpp
    history/history_violation.cpp
    history/log_order_check.cpp
    history/log_time.cpp
    history/recording_invoker.cpp
    history/reference_replay.cpp
    history/session_end.cpp
    history/session_events.cpp
    invariants/disk_audit.cpp
    invariants/promises.cpp
    invariants/quorum_leaders.cpp
    invariants/quorum_properties.cpp
    invariants/raft_properties.cpp
    invariants/redundant_traffic.cpp
    cluster/client_pool.cpp
    cluster/cluster.cpp
    cluster/cluster_age.cpp
    cluster/cluster_members.cpp
    cluster/machine.cpp
    faults/fault_actions.cpp
    faults/fault_effects.cpp
    faults/fault_injector.cpp
    faults/fault_plan.cpp
    faults/fault_words.cpp
    faults/leader_hunt.cpp
    faults/member_faults.cpp
    faults/partition_shapes.cpp
    operator/backup_download.cpp
    operator/cluster_operator.cpp
    operator/disaster.cpp
    operator/disk_mistakes.cpp
    operator/drills.cpp
    operator/extra_server.cpp
    operator/operator_context.cpp
    operator/stray_servers.cpp
    workload/generated_calls.cpp
    workload/resource_program.cpp
    workload/system_under_test.cpp
    workload/various_program.cpp
    workload/workload.cpp
    scenario/knobs.cpp
    scenario/scenario.cpp
    scenario/scenario_fields.cpp
    scenario/scenario_file.cpp
    scenario/scenario_reductions.cpp
    run/bug_zoo.cpp
    run/check_calls.cpp
    run/divergence.cpp
    run/record_calls.cpp
    run/run.cpp
    run/run_record.cpp
    run/shrink.cpp
  DEPENDS atomix_actors atomix_checker atomix_disk atomix_report atomix::caf absl::any_invocable
  PRIVATE_DEPENDS $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)

add_subdirectory(testing)
