# Scenarios that have failed. Only atomix-sim has the simulated clients of etcd's port.
add_test(NAME sim.scenarios COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/scenarios_test.py")
set_tests_properties(sim.scenarios PROPERTIES LABELS sim TIMEOUT 600 ENVIRONMENT "ATOMIX_SIM=$<TARGET_FILE:atomix-sim>")
