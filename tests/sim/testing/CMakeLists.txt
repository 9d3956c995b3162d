# atomix::testing, with the bank of examples/ as a user's resource, and with banks that are wrong.
set(bank_code "${CMAKE_CURRENT_BINARY_DIR}/bank.pb.cc" "${CMAKE_CURRENT_BINARY_DIR}/bank.pb.h")
add_custom_command(
  OUTPUT ${bank_code}
  COMMAND protobuf::protoc "--cpp_out=${CMAKE_CURRENT_BINARY_DIR}" "-I${PROJECT_SOURCE_DIR}/examples" bank.proto
  DEPENDS "${PROJECT_SOURCE_DIR}/examples/bank.proto" protobuf::protoc)
add_library(example_bank_protos STATIC ${bank_code})
target_include_directories(example_bank_protos SYSTEM PUBLIC "${CMAKE_CURRENT_BINARY_DIR}")
target_link_libraries(example_bank_protos PUBLIC protobuf::libprotobuf)
atomix_compile_as(example_bank_protos test)
add_dependencies(atomix_generated_code example_bank_protos)

atomix_test(
  testing_test
  SOURCES actor_test.cpp
          bank_test.cpp
          broken_systems_test.cpp
          bug_test.cpp
          campaign_test.cpp
          documented_test.cpp
          etcd_test.cpp
          generic_handle_test.cpp
          hosting_test.cpp
          leading_test.cpp
          machine_test.cpp
          node_context_test.cpp
          node_faults_test.cpp
          node_files_test.cpp
          options_test.cpp
          own_calls_test.cpp
          process_test.cpp
          property_test.cpp
          query_time_test.cpp
          specified_by_test.cpp
          standard_library_test.cpp
          real_files_test.cpp
          real_nodes_test.cpp
          task_test.cpp
          upgrade_test.cpp
          verdict_test.cpp
  DEPENDS atomix_etcd atomix_testing atomix::caf example_bank_protos
  TIMEOUT 300
  LABELS sim)
# As users include: <atomix/machine.hpp>.
target_include_directories(testing_test PRIVATE "${PROJECT_BINARY_DIR}/umbrellas")
atomix_test(own_time_test SOURCES own_time_test.cpp DEPENDS atomix_testing LABELS sim)

find_package(SQLite3)
if(SQLite3_FOUND)
  atomix_test(sqlite_test SOURCES sqlite_files.cpp sqlite_test.cpp DEPENDS atomix_testing SQLite3::SQLite3 LABELS sim)
endif()

# What failures print, pasted into a shell.
add_executable(testing_failures dying_experiments.cpp failing_experiments.cpp)
target_link_libraries(testing_failures PRIVATE atomix_testing atomix_options GTest::gtest_main rapidcheck)
atomix_compile_as(testing_failures test)
add_test(NAME testing.replay COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/replay_test.py")
set_tests_properties(testing.replay PROPERTIES LABELS "e2e;sim" TIMEOUT 120
                                               ENVIRONMENT "ATOMIX_FAILING=$<TARGET_FILE:testing_failures>;SANITIZER=${ATOMIX_SANITIZER}")
