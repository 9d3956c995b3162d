# The C++ tests TESTS of an earlier commit, whose folder tests/ is in EARLIER, with the installed package: see ../earlier_tests_test.py.
cmake_minimum_required(VERSION 3.25)
project(earlier_tests LANGUAGES CXX)
find_package(atomix 0.1 REQUIRED COMPONENTS server)
find_package(GTest REQUIRED)

foreach(folder actors resources)
  set(sources ${TESTS})
  list(FILTER sources INCLUDE REGEX "^${folder}/")
  list(TRANSFORM sources REPLACE ".+" "${EARLIER}/tests/\\0_test.cpp")
  add_executable(${folder}_test main.cpp ${sources})
  target_include_directories(${folder}_test PRIVATE "${EARLIER}")
  target_link_libraries(${folder}_test PRIVATE atomix::server atomix::asio GTest::gtest)

  # A unity build, in batches whose names do not clash.
  execute_process(COMMAND python3 -B "${PROJECT_SOURCE_DIR}/../../../tools/source_batches.py" ${sources}
                  OUTPUT_VARIABLE batches COMMAND_ERROR_IS_FATAL ANY)
  foreach(source batch IN ZIP_LISTS sources batches)
    set_source_files_properties("${source}" PROPERTIES UNITY_GROUP "${folder}_${batch}")
  endforeach()
  set_target_properties(${folder}_test PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
endforeach()
