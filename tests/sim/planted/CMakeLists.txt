# Each planted bug has a scenario here that fails with the bug and passes without it: docs/internals/planted_bugs.md.
# The replay takes seconds. The timeout is for the hunt of bugs whose scenarios no longer fail.
add_test(NAME sim.planted_bugs COMMAND python3 -B "${PROJECT_SOURCE_DIR}/tools/dev/bug_zoo" --replay --binary "$<TARGET_FILE:atomix-sim>"
                                       --scenarios "${CMAKE_CURRENT_SOURCE_DIR}")
set_tests_properties(sim.planted_bugs PROPERTIES LABELS sim TIMEOUT 3600)

add_test(NAME sim.planted_bugs_tool COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/bug_zoo_test.py")
set_tests_properties(sim.planted_bugs_tool PROPERTIES LABELS sim TIMEOUT 600 ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix-sim>")
