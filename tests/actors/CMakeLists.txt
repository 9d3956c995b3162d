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
          runtime/reactor_test.cpp
          session/session_order_test.cpp
          session/session_test.cpp
          stranger_test.cpp
          users_machine_test.cpp
  DEPENDS atomix_actors atomix::asio)
if(ATOMIX_SANITIZER STREQUAL thread)
  # Each message there is a race that cmake/tsan.supp leaves out, and looking that up takes a millisecond.
  set_source_files_properties(runtime/reactor_test.cpp PROPERTIES COMPILE_DEFINITIONS ATOMIX_THREAD_SANITIZER)
endif()
# Restore, recovery and transfers of snapshots, on simulated disks and modelled links.
atomix_test(snapshots_test SOURCES restore_test.cpp snapshots/snapshot_window_test.cpp DEPENDS atomix_sim)
# An actor alone, on the simulator's scheduler.
atomix_test(
  actors_alone_test
  SOURCES applier/applier_test.cpp
          applier/applier_classes_test.cpp
          base/batch_frames_test.cpp
          health/cluster_health_test.cpp
          node/disk_comparison_test.cpp
          assembly/acceptor_test.cpp
          gateway/gateway_parts_test.cpp
          gateway/gateway_test.cpp
          node/log_writer_test.cpp
          rules/member_notes_test.cpp
          node/node_test.cpp
          node/overdue_sessions_test.cpp
          peers/peer_parts_test.cpp
          peers/peers_test.cpp
          base/repeated_warnings_test.cpp
          session/delivery_order_test.cpp
          session/direct_port_test.cpp
          session/leader_search_test.cpp
          session/session_lease_test.cpp
          session/session_mailbox_test.cpp
          session/session_time_test.cpp
          base/escaped_text_test.cpp
          snapshots/snapshot_transfer_test.cpp
          base/turn_test.cpp
  DEPENDS atomix_sim)
