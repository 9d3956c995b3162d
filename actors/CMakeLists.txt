set(ATOMIX_LIBRARY_PROFILE actors)
atomix_library(
  atomix_actors
  SOURCES applier.cpp
          applier_queries.cpp
          apply_plan.cpp
          gateway.cpp
          gateway_keep_alives.cpp
          gateway_requests.cpp
          log_writer.cpp
          node.cpp
          overdue_sessions.cpp
          peers.cpp
          replica_state.cpp
          session_answers.cpp
          session_delivery.cpp
          session_end.cpp
          session_link.cpp
          session_traffic.cpp
          snapshot_keeper.cpp
          snapshot_transfer.cpp
  COMMON applier_snapshots.cpp
         callback_strand.cpp
         callback_thread.cpp
         client.cpp
         direct_port.cpp
         disk_threads.cpp
         door.cpp
         free_memory.cpp
         gateway_members.cpp
         gateway_status.cpp
         greeting.cpp
         greeting_check.cpp
         log_replay.cpp
         member_question.cpp
         membership.cpp
         node_members.cpp
         peer_links.cpp
         peer_lists.cpp
         reactor.cpp
         recovery.cpp
         repeated_warnings.cpp
         replica.cpp
         replica_actors.cpp
         replica_start.cpp
         resource.cpp
         runtime.cpp
         session.cpp
         session_deadlines.cpp
         session_mailbox.cpp
         shown_text.cpp
         snapshot_backup.cpp
         state_news.cpp
         status_probe.cpp
         timer.cpp
         unheard_leader.cpp
  DEPENDS atomix_core atomix_storage atomix_net atomix_resources atomix::caf
  PRIVATE_DEPENDS absl::time atomix::asio)
