# Tests of raft/base and raft/core.
atomix_test(
  raft_test
  SOURCES core_property_test.cpp
          crc32c_test.cpp
          healing_test.cpp
          lab.cpp
          log_time_test.cpp
          message_check_test.cpp
          paper_test.cpp
          quorum_property_test.cpp
          script.cpp
          script_input.cpp
          script_test.cpp
          snapshot_rules_test.cpp
          text_test.cpp
  DEPENDS atomix_core atomix_text)

# Tests of raft/storage. The simulated disk is where most of them run.
add_library(atomix_storage_lab STATIC storage_lab.cpp)
target_include_directories(atomix_storage_lab PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(atomix_storage_lab PUBLIC atomix_storage atomix_disk PRIVATE atomix_options)
atomix_compile_as(atomix_storage_lab test)

atomix_test(
  storage_test
  SOURCES storage_damage_test.cpp
          storage_seal_test.cpp
          storage_fault_test.cpp
          storage_identity_test.cpp
          storage_log_test.cpp
          storage_members_test.cpp
          storage_property_test.cpp
          storage_record_test.cpp
          storage_snapshot_test.cpp
  DEPENDS atomix_storage_lab)
# A program of its own: it replaces fsync and fdatasync.
atomix_test(storage_posix_test SOURCES storage_posix_test.cpp DEPENDS atomix_storage_lab)
