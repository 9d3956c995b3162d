# Tests of sim/report: what is written, and how it behaves in a browser.
set(sample sample_calls.cpp sample_record.cpp sample_world.cpp)
atomix_test(
  report_test
  SOURCES escape_test.cpp history_test.cpp store_test.cpp timeline_test.cpp ${sample}
  DEPENDS atomix_report absl::strings absl::str_format
  LABELS sim)

add_test(NAME report.words COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/words_test.py")
set_tests_properties(report.words PROPERTIES LABELS sim TIMEOUT 30)

add_executable(write_sample_report ${sample} write_sample.cpp)
target_link_libraries(write_sample_report PRIVATE atomix_report atomix_options absl::strings absl::str_format)
atomix_compile_as(write_sample_report test)
add_executable(write_node_report write_node_report.cpp)
target_link_libraries(write_node_report PRIVATE atomix_testing atomix_options)
atomix_compile_as(write_node_report test)
add_test(NAME report.laptop COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/laptop_test.py")
set_tests_properties(report.laptop PROPERTIES LABELS "e2e;sim" TIMEOUT 300 ENVIRONMENT "ATOMIX=$<TARGET_FILE:atomix>")
add_test(NAME report.browser COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/browser_test.py")
set_tests_properties(
  report.browser PROPERTIES LABELS "e2e;sim" TIMEOUT 900
                            ENVIRONMENT "ATOMIX_WRITE_SAMPLE=$<TARGET_FILE:write_sample_report>;ATOMIX_WRITE_NODES=$<TARGET_FILE:write_node_report>;ATOMIX_SIM=$<TARGET_FILE:atomix-sim>")
