# Tests of sim/checker/.
atomix_test(
  checker_test
  SOURCES formats/bad_input_test.cpp
          brute_force.cpp
          changed_result_test.cpp
          formats/dialects_test.cpp
          formats/edn_test.cpp
          explanation_test.cpp
          history_text.cpp
          long_history_test.cpp
          models/machine_history_test.cpp
          models/model_test.cpp
          plain_objects.cpp
          properties_test.cpp
          random_history.cpp
          formats/read_history_test.cpp
          formats/streaming_test.cpp
          transactions/all_orders_test.cpp
          transactions/anomalies_test.cpp
          transactions/blind_writes_test.cpp
          workloads_test.cpp
  DEPENDS atomix_machine_models rapidcheck_gtest
  LABELS sim)

add_test(NAME checker.command COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/check_command_test.py")
add_test(NAME checker.broken_systems COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/broken_systems_test.py")
# Debian's Python has the client library.
add_test(NAME checker.postgres COMMAND /usr/bin/python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/postgres_test.py")
set_tests_properties(
  checker.command checker.broken_systems checker.postgres
  PROPERTIES LABELS e2e TIMEOUT 480 ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>;ATOMIX_SANITIZER=${ATOMIX_SANITIZER}")
