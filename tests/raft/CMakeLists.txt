# Tests of raft/.
atomix_test(raft_crc32c_test SOURCES crc32c_test.cpp DEPENDS atomix_base)
add_library(atomix_raft_lab STATIC lab.cpp script.cpp script_input.cpp)
target_include_directories(atomix_raft_lab PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(atomix_raft_lab PUBLIC atomix_core PRIVATE atomix_options)
atomix_compile_as(atomix_raft_lab test)

atomix_test(raft_script_test SOURCES script_test.cpp DEPENDS atomix_raft_lab)
atomix_test(raft_paper_test SOURCES paper_test.cpp DEPENDS atomix_raft_lab)
atomix_test(raft_snapshot_test SOURCES snapshot_rules_test.cpp DEPENDS atomix_core)
atomix_test(raft_message_test SOURCES message_check_test.cpp DEPENDS atomix_core)
atomix_test(raft_quorum_test SOURCES quorum_property_test.cpp DEPENDS atomix_core)
atomix_test(raft_core_property_test SOURCES core_property_test.cpp DEPENDS atomix_raft_lab)

# Tests of raft/storage. The simulated disk is where most of them run.
add_library(atomix_storage_lab STATIC storage_lab.cpp)
target_include_directories(atomix_storage_lab PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(atomix_storage_lab PUBLIC atomix_storage atomix_disk PRIVATE atomix_options)
atomix_compile_as(atomix_storage_lab test)

atomix_test(storage_record_test SOURCES storage_record_test.cpp DEPENDS atomix_storage)
atomix_test(storage_log_test SOURCES storage_log_test.cpp DEPENDS atomix_storage_lab)
atomix_test(storage_damage_test SOURCES storage_damage_test.cpp DEPENDS atomix_storage_lab)
atomix_test(storage_fault_test SOURCES storage_fault_test.cpp DEPENDS atomix_storage_lab)
atomix_test(storage_members_test SOURCES storage_members_test.cpp DEPENDS atomix_storage_lab)
atomix_test(storage_property_test SOURCES storage_property_test.cpp DEPENDS atomix_storage_lab)
atomix_test(storage_snapshot_test SOURCES storage_snapshot_test.cpp DEPENDS atomix_storage_lab)
atomix_test(storage_posix_test SOURCES storage_posix_test.cpp DEPENDS atomix_storage_lab)
