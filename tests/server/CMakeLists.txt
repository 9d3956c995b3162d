# These tests start the program `atomix` with the modules of tests/tools, so their names begin with `tools.`.
set(environment "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/tools")
foreach(theme admin monitoring)
  add_test(NAME tools.${theme} COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/admin/${theme}_test.py")
  set_tests_properties(tools.${theme} PROPERTIES LABELS e2e TIMEOUT 480 ENVIRONMENT "${environment}")
endforeach()

# etcd's API, with Debian's Python: it has the client library.
foreach(theme etcd etcd_answers etcd_audit etcd_costs etcd_locks etcd_move etcd_operations etcd_passwords etcd_patroni)
  add_test(NAME tools.${theme} COMMAND /usr/bin/python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/etcd/${theme}_test.py")
  set_tests_properties(tools.${theme} PROPERTIES LABELS e2e TIMEOUT 480 ENVIRONMENT "${environment}")
endforeach()

atomix_test(
  server_test
  SOURCES admin/disk_forecast_test.cpp
          admin/resource_tables_test.cpp
          etcd/logins_test.cpp
          etcd/renewals_test.cpp
          "${PROJECT_SOURCE_DIR}/server/admin/resource_tables.cpp"
  DEPENDS atomix_command_line atomix_etcd atomix_resources atomix_backup_check atomix_net absl::span rapidcheck_gtest)
