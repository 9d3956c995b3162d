# Tests of sim/.
atomix_find_sources(sources *_test.cpp)
list(FILTER sources EXCLUDE REGEX "^(checker/|drills/|guest/|report/|run/(exchanges|run)_test|workload/(coverage|lists)_test|testing/)")
atomix_test(sim_test SOURCES ${sources} DEPENDS atomix_real nlohmann_json::nlohmann_json LABELS sim)
atomix_test(sim_coverage_test SOURCES workload/coverage_test.cpp DEPENDS atomix_simulated_port LABELS sim)
atomix_test(sim_lists_test SOURCES workload/lists_test.cpp DEPENDS atomix_simulated_port LABELS sim)
add_executable(sim_one_seed run/one_seed.cpp)
target_link_libraries(sim_one_seed PRIVATE atomix_service atomix_options)
atomix_compile_as(sim_one_seed library)
atomix_test(
  sim_run_test
  SOURCES run/run_test.cpp
  DEPENDS atomix_service
  TIMEOUT 1800
  LABELS sim)
add_dependencies(sim_run_test sim_one_seed)

# Each of these programs holds all objects of a wing, and links only if the wing calls nothing beyond its libraries.
file(CONFIGURE OUTPUT wing_main.cpp CONTENT "int main() {}\n")
foreach(wing world guest run campaigns service)
  add_executable(links_${wing} "${CMAKE_CURRENT_BINARY_DIR}/wing_main.cpp")
  target_link_libraries(links_${wing} PRIVATE "$<LINK_LIBRARY:WHOLE_ARCHIVE,atomix_${wing}>")
endforeach()

add_subdirectory(checker)
add_subdirectory(drills)
add_subdirectory(planted)
add_subdirectory(report)
add_subdirectory(scenarios)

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
target_link_libraries(sim_written_test PRIVATE atomix_service atomix_options GTest::gtest_main)
atomix_compile_as(sim_written_test test)
add_test(NAME sim.written_test COMMAND sim_written_test)
set_tests_properties(sim.written_test PROPERTIES LABELS sim PASS_REGULAR_EXPRESSION "Failure.*votes and acknowledgements are durable")

# The campaign of sim_run_test in two processes whose memory differs in layout and contents.
add_test(NAME sim.all_traces CONFIGURATIONS Full
         COMMAND bash -c [[one=$("$0" 1 280 12) && other=$(MALLOC_PERTURB_=85 setarch -R "$0" 1 280 12) && diff <(echo "$one") <(echo "$other")]]
                 "$<TARGET_FILE:sim_one_seed>")
set_tests_properties(sim.all_traces PROPERTIES LABELS "seeds;sim;slow" TIMEOUT 3600)

# Up to 400 runs, until the rarest exchange was interrupted.
add_executable(sim_exchanges_test run/exchanges_test.cpp)
target_link_libraries(sim_exchanges_test PRIVATE atomix_service atomix_options GTest::gtest_main)
atomix_compile_as(sim_exchanges_test test)
add_test(NAME sim.exchanges CONFIGURATIONS Full COMMAND sim_exchanges_test)
set_tests_properties(sim.exchanges PROPERTIES LABELS "seeds;sim;slow" TIMEOUT 3600)

# Builds the simulator once more: minutes, unless ccache knows it.
add_test(NAME sim.other_build CONFIGURATIONS Full
         COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/run/other_build_test.py" "${PROJECT_SOURCE_DIR}"
                 "${PROJECT_BINARY_DIR}/other_build" "$<TARGET_FILE:sim_one_seed>")
set_tests_properties(sim.other_build PROPERTIES LABELS "compiler;sim;slow" TIMEOUT 3600 PROCESSORS 2)
add_subdirectory(testing)
if(ATOMIX_HAS_GUESTS)
  add_subdirectory(guest)
endif()
