# tools/test itself.
add_test(NAME runner.small_project COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/runner_test.py" Runner)
set_tests_properties(runner.small_project PROPERTIES TIMEOUT 240)
if(PROJECT_IS_TOP_LEVEL)
  add_test(NAME runner.inputs COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/runner_test.py" Table)
  set_tests_properties(runner.inputs PROPERTIES TIMEOUT 60 ENVIRONMENT "ATOMIX_BUILD=${PROJECT_BINARY_DIR}")
endif()
