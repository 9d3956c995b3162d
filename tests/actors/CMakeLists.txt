set(ATOMIX_TEST_PROFILE actors_test)
# Tests of actors/.
atomix_test(
  actors_test
  SOURCES between_clients_test.cpp
          client_test.cpp
          cluster_test.cpp
          callback_test.cpp
          failure_test.cpp
          outage_test.cpp
          reactor_test.cpp
          session_order_test.cpp
          session_test.cpp
          stranger_test.cpp
          users_machine_test.cpp
  DEPENDS atomix_actors atomix::asio)
if(ATOMIX_SANITIZER STREQUAL thread)
  # Each message there is a race that cmake/tsan.supp leaves out, and looking that up takes a millisecond.
  set_source_files_properties(reactor_test.cpp PROPERTIES COMPILE_DEFINITIONS ATOMIX_THREAD_SANITIZER)
endif()
# Restore, recovery and transfers of snapshots, on simulated disks and modelled links.
atomix_test(snapshots_test SOURCES restore_test.cpp snapshot_window_test.cpp DEPENDS atomix_sim)
# An actor alone, on the simulator's scheduler.
atomix_test(
  actors_alone_test
  SOURCES applier_test.cpp
          batch_frames_test.cpp
          cluster_health_test.cpp
          disk_comparison_test.cpp
          door_test.cpp
          gateway_test.cpp
          log_writer_test.cpp
          member_notes_test.cpp
          node_test.cpp
          overdue_sessions_test.cpp
          peers_test.cpp
          repeated_warnings_test.cpp
          session_time_test.cpp
          shown_text_test.cpp
          turn_test.cpp
  DEPENDS atomix_sim)
