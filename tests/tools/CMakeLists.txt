# The program with real processes on loopback. Each file is one theme.
foreach(theme quiet_states backups verbs all_verbs formats group messaging tasks shell lock_run job_control server leadership membership surroundings crash snapshots recover
              tls certificates access revocation configuration health mistakes releases upgrade limits kinds store sessions space crowds costs
              bench_work damage input_costs blocked_log relays distance operator_reports identity stored_scenarios)
  add_test(NAME tools.${theme} COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/${theme}_test.py")
  set_tests_properties(tools.${theme} PROPERTIES LABELS e2e TIMEOUT 480 ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>")
endforeach()
# These assert on elapsed time, or count per operation.
set_tests_properties(tools.lock_run tools.crowds tools.costs tools.distance PROPERTIES RUN_SERIAL ON)

# The recorded session of all verbs: on a new cluster, and on the data of the last release.
foreach(theme output way_back)
  add_test(NAME tools.${theme} COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/output/${theme}_test.py")
  set_tests_properties(tools.${theme} PROPERTIES LABELS e2e TIMEOUT 600
                                                 ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}")
endforeach()
set_property(TEST tools.output tools.stored_scenarios APPEND PROPERTY ENVIRONMENT ATOMIX_HAS_GUESTS=${ATOMIX_HAS_GUESTS})

# Real servers under faults, about a minute. A pause of the machine would spoil the verdict.
add_test(NAME tools.torture COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/torture_test.py")
set_tests_properties(
  tools.torture PROPERTIES LABELS "e2e;slow" TIMEOUT 480 RUN_SERIAL ON
                           ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>")

# Simulated runs only: needs no cluster, and may run beside others.
add_test(NAME tools.sim_report COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/sim_report_test.py" Reports)
add_test(NAME tools.sim_report_campaigns CONFIGURATIONS Full COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/sim_report_test.py" LongCampaigns)
set_tests_properties(tools.sim_report tools.sim_report_campaigns PROPERTIES LABELS "e2e;sim" TIMEOUT 1200
                                                                            ENVIRONMENT "ATOMIX_SIM=$<TARGET_FILE:atomix-sim>")
set_property(TEST tools.sim_report_campaigns APPEND PROPERTY LABELS seeds)
add_test(NAME tools.demo COMMAND tools/demo --binary "$<TARGET_FILE:atomix>" WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
set_tests_properties(tools.demo PROPERTIES LABELS e2e TIMEOUT 60 RESOURCE_LOCK ports_of_the_manual)

atomix_test(
  tools_test
  SOURCES cli/bench/histogram_test.cpp
          cli/jobs/job_front_test.cpp
          cli/jobs/lock_loss_test.cpp
          cli/quantities_test.cpp
          cli/read_in_parts_test.cpp
          cli/os/child_process_test.cpp
          "${PROJECT_SOURCE_DIR}/tools/cli/jobs/command_work.cpp"
          "${PROJECT_SOURCE_DIR}/tools/cli/jobs/job_front.cpp"
          "${PROJECT_SOURCE_DIR}/tools/cli/jobs/watchdog_link.cpp"
          "${PROJECT_SOURCE_DIR}/tools/cli/os/process_tree.cpp"
          "${PROJECT_SOURCE_DIR}/tools/cli/jobs/waiting_command.cpp"
  DEPENDS atomix_cli atomix_command_line atomix_etcd atomix_resources atomix_backup_check atomix_net absl::span rapidcheck_gtest)
