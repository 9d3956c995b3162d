# Tests of sim/guest. The programs are guests, so they get no sanitizer and none of our libraries.
add_executable(guest_program programs/files.cpp programs/held_resources.cpp programs/main.cpp programs/memory.cpp programs/misbehaviour.cpp
                             programs/processes.cpp programs/sockets.cpp programs/special_files.cpp programs/unix_sockets.cpp programs/waiting.cpp)
target_sources(guest_program PRIVATE programs/datagram_sockets.cpp programs/netlink_sockets.cpp)
target_sources(guest_program PRIVATE programs/asynchronous_io.cpp programs/kept_state.cpp programs/memory_rules.cpp programs/system_facts.cpp)
target_link_options(guest_program PRIVATE -static)
# The benchmark of the search: see tools/benchmarks/run search.
add_executable(deep_bugs deep_bugs/clusters.cpp deep_bugs/crashes.cpp deep_bugs/main.cpp deep_bugs/partitions.cpp deep_bugs/races.cpp)
foreach(program guest_program deep_bugs)
  target_include_directories(${program} PRIVATE "${PROJECT_SOURCE_DIR}")
  target_compile_features(${program} PRIVATE cxx_std_23)
  target_compile_options(${program} PRIVATE -fno-sanitize=all -Wall -Wextra -Werror -Wno-unused-result)
  target_link_options(${program} PRIVATE -fno-sanitize=all)
endforeach()

foreach(theme campaign_options kernel choices system verdicts deaths silent_passes limits exit_codes network commands assertions roots compose templates workloads examples search search_results corpus shards)
  add_test(NAME guest.${theme} COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/${theme}_test.py")
  set_tests_properties(guest.${theme} PROPERTIES LABELS "e2e;sim" TIMEOUT 600
                                                 ENVIRONMENT "ATOMIX_SIM=$<TARGET_FILE:atomix-sim>;GUEST_PROGRAM=$<TARGET_FILE:guest_program>;DEEP_BUGS=$<TARGET_FILE:deep_bugs>")
endforeach()
add_test(NAME guest.campaigns COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/examples_test.py" CONFIGURATIONS Full)
set_tests_properties(guest.campaigns PROPERTIES LABELS "e2e;scripts" TIMEOUT 3600 ENVIRONMENT "ATOMIX_SIM=$<TARGET_FILE:atomix-sim>;GUEST_SEEDS=400")
add_test(NAME guest.compose_example COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/shop_test.py" CONFIGURATIONS Full)
set_tests_properties(guest.compose_example PROPERTIES LABELS "e2e;scripts" TIMEOUT 3600 ENVIRONMENT "ATOMIX_SIM=$<TARGET_FILE:atomix-sim>")
add_test(NAME guest.slurm COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/slurm_test.py" CONFIGURATIONS Full)
set_tests_properties(guest.slurm PROPERTIES LABELS "e2e;scripts" TIMEOUT 900 ENVIRONMENT "ATOMIX_SIM=$<TARGET_FILE:atomix-sim>")
add_test(NAME guest.deaths_of_java COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/deaths_test.py" -k java CONFIGURATIONS Full)
set_tests_properties(guest.deaths_of_java PROPERTIES LABELS "e2e;scripts" TIMEOUT 900
                                                     ENVIRONMENT "ATOMIX_SIM=$<TARGET_FILE:atomix-sim>;GUEST_FULL=1")
add_test(NAME guest.sqlite_race COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/search_test.py" -k sqlite -k cgo CONFIGURATIONS Full)
set_tests_properties(guest.sqlite_race PROPERTIES LABELS "e2e;scripts" TIMEOUT 3600
                                                  ENVIRONMENT "ATOMIX_SIM=$<TARGET_FILE:atomix-sim>;DEEP_BUGS=$<TARGET_FILE:deep_bugs>;GUEST_FULL=1")
add_test(NAME guest.debian_unstable COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/debian_unstable_test.py" CONFIGURATIONS Full)
set_tests_properties(guest.debian_unstable PROPERTIES LABELS "e2e;scripts" TIMEOUT 3600 SKIP_RETURN_CODE 77
                     ENVIRONMENT "ATOMIX_SIM=$<TARGET_FILE:atomix-sim>;ATOMIX_WORK=${CMAKE_CURRENT_BINARY_DIR}/work")

set(servers "ATOMIX_SIM=$<TARGET_FILE:atomix-sim>;GUEST_OWN_SERVER=$<TARGET_FILE_DIR:guest_client>")
add_test(NAME guest.servers COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/servers_test.py")
set_tests_properties(guest.servers PROPERTIES LABELS "e2e;sim" TIMEOUT 900 ENVIRONMENT "${servers}")
add_test(NAME guest.server_campaigns COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/servers_test.py" CONFIGURATIONS Full)
set_tests_properties(guest.server_campaigns PROPERTIES LABELS "e2e;scripts" TIMEOUT 3600 ENVIRONMENT "${servers};GUEST_FULL=1")

atomix_test(guest_test SOURCES checkpoint_test.cpp code_file_test.cpp command_test.cpp support_test.cpp DEPENDS atomix_testing atomix_guest GTest::gmock
            LABELS sim)
add_dependencies(guest_test guest_program)

# A benchmark: see docs/use/guests.md.
add_executable(guest_stop_cost stop_cost.cpp)
target_link_libraries(guest_stop_cost PRIVATE atomix_testing atomix_options)
atomix_compile_as(guest_stop_cost test)

add_subdirectory(own_server)
