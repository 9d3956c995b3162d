# Tests of sim/.
atomix_find_sources(sources *_test.cpp)
list(FILTER sources EXCLUDE REGEX "^(checker/|report/|run/run_test|testing/)")
atomix_test(sim_test SOURCES ${sources} DEPENDS atomix_real nlohmann_json::nlohmann_json LABELS sim)
add_executable(sim_one_seed run/one_seed.cpp)
target_link_libraries(sim_one_seed PRIVATE atomix_sim atomix_options)
atomix_compile_as(sim_one_seed library)
atomix_test(
  sim_run_test
  SOURCES run/run_test.cpp
  DEPENDS atomix_sim
  TIMEOUT 600
  LABELS sim)
target_compile_definitions(sim_run_test PRIVATE ATOMIX_ONE_SEED="$<TARGET_FILE:sim_one_seed>")
add_dependencies(sim_run_test sim_one_seed)
add_subdirectory(checker)
add_subdirectory(report)

# What `--shrink` writes of a failure is a test that compiles, and is red.
set(written_test "${CMAKE_CURRENT_BINARY_DIR}/seed_1_test.cpp")
add_custom_command(
  OUTPUT "${written_test}"
  COMMAND sh -c "'$<TARGET_FILE:atomix-sim>' sim --seed 1 --focus none --time 20s --bug ack-before-sync --shrink >seed_1.txt 2>&1; test -f seed_1_test.cpp || { cat seed_1.txt; exit 1; }"
  WORKING_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}"
  DEPENDS atomix-sim
  COMMENT "Making a planted bug small"
  VERBATIM)
add_executable(sim_written_test "${written_test}")
target_link_libraries(sim_written_test PRIVATE atomix_sim atomix_options GTest::gtest_main)
atomix_compile_as(sim_written_test test)
add_test(NAME sim.written_test COMMAND sim_written_test)
set_tests_properties(sim.written_test PROPERTIES LABELS sim PASS_REGULAR_EXPRESSION "Failure.*votes and acknowledgements are durable")

# Builds the simulator once more: minutes, unless ccache knows it.
add_test(NAME sim.other_build COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/run/other_build_test.py"
                                      "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}/other_build"
                                      "$<TARGET_FILE:sim_one_seed>")
set_tests_properties(sim.other_build PROPERTIES LABELS "sim;slow" TIMEOUT 3600 PROCESSORS 2)

# The planted bugs that a thousand seeds find; `tools/bug_zoo` hunts all of them. Slow builds leave out the rarest: what
# they look for is nothing that a bug of the protocol would change.
set(found_bugs M01,M02,M03,M04,M05,M06,M07,M08,M09,M10,M12,M13,M14,M15,M16,M17,M19,M20,M21,M22,M23,M24,M25,M26,M27,M28,M29,M30,M31,M32,M33,M35,M36,M37,M38,M39,M40,M41,M42,M43,M44,M45,M46,M47,M48,M49,M50,M51,M52,M53,M54,M55,M56,M57,M58,M59,M60,M61,M62,M63,M64,M65,M66,M67,M68,M69,M70,M71,M72,M73,M74,M75,M76,M78,M79,M80,M81,M82,M83,M84,M85,M86,M87)
string(APPEND found_bugs ,M88,M89,M90,M91,M92,M93,M94,M95,M96,M97,M98,M99,M103,M104,M105,M106,M107,M108,M109,M110,M111)
string(APPEND found_bugs ,M34,M112,M113,M114,M115,M116,M117,M118,M119,M120,M121,M122,M18,M123,M124,M125,M126,M127,M128,M129,M130,M131)
string(APPEND found_bugs ,M132,M133,M134,M135,M136,M137,M138)
set(hunt "${PROJECT_SOURCE_DIR}/tools/bug_zoo" --binary "$<TARGET_FILE:atomix>")
add_test(NAME sim.bug_zoo COMMAND ${hunt} --only ${found_bugs} --seeds 250)
set_tests_properties(sim.bug_zoo PROPERTIES LABELS "sim;slow" TIMEOUT 1200 PROCESSORS 2)
if(NOT ATOMIX_SANITIZER AND NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
  # If the timing of the protocol changes, the search just takes longer.
  add_test(NAME sim.bug_zoo_rare COMMAND ${hunt} --only M11,M77,M100,M101,M102 --seeds 1000)
  set_tests_properties(sim.bug_zoo_rare PROPERTIES LABELS "sim;slow" TIMEOUT 1200 PROCESSORS 2)
endif()
add_subdirectory(testing)
