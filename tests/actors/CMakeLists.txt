set(ATOMIX_TEST_PROFILE actors_test)
# On real sockets and threads.
set(real administration_test.cpp between_clients_test.cpp callback_test.cpp client_test.cpp cluster_test.cpp failure_test.cpp host_thread_test.cpp
         given_up_calls_test.cpp leading_test.cpp message_order_test.cpp outage_test.cpp
         runtime/reactor_test.cpp runtime/shared_loop_test.cpp session/session_order_test.cpp session/session_test.cpp
         signals_test.cpp stalled_client_test.cpp users_process_test.cpp
         stranger_test.cpp embedded_test.cpp fairness_test.cpp type_upgrade_test.cpp users_machine_test.cpp worker_test.cpp)
# Asio 1.22 does not find the coroutines of Clang by itself.
set_source_files_properties(given_up_calls_test.cpp host_thread_test.cpp
                            PROPERTIES COMPILE_DEFINITIONS "ASIO_HAS_CO_AWAIT;ASIO_HAS_STD_COROUTINE" SKIP_PRECOMPILE_HEADERS ON)
if(ATOMIX_SANITIZER STREQUAL thread)
  # Each message there is a race that cmake/tsan.supp leaves out, and looking that up takes a millisecond.
  set_source_files_properties(callback_test.cpp cluster_test.cpp outage_test.cpp runtime/reactor_test.cpp
                              PROPERTIES COMPILE_DEFINITIONS ATOMIX_THREAD_SANITIZER)
endif()
if(ATOMIX_SANITIZER)
  set_source_files_properties(users_process_test.cpp PROPERTIES COMPILE_DEFINITIONS ATOMIX_SANITIZED)
endif()
atomix_test(actors_test SOURCES ${real} DEPENDS atomix_embedding atomix::asio)
# With an Asio of its own, as a user's program has it.
atomix_test(own_signal_set_test SOURCES own_signal_set_test.cpp DEPENDS atomix_context)
target_include_directories(own_signal_set_test SYSTEM PRIVATE "${ATOMIX_ASIO_INCLUDE_DIR}")
# Restore, recovery and transfers of snapshots, on simulated disks and modelled links.
set(snapshots restore_test.cpp snapshots/snapshot_window_test.cpp)
atomix_test(snapshots_test SOURCES ${snapshots} DEPENDS atomix_service)
# All others: a class, or an actor alone on the simulator's scheduler.
atomix_find_sources(alone *_test.cpp)
list(REMOVE_ITEM alone ${real} ${snapshots} own_signal_set_test.cpp)
atomix_test(actors_alone_test SOURCES ${alone} DEPENDS atomix_service)
