set(ATOMIX_LIBRARY_PROFILE actors)
# The simulator plants bugs in these, or counts what they come by.
set(with_probes
    applier/applier.cpp
    applier/log_applier.cpp
    applier/snapshot_capture.cpp
    applier/waiting_queries.cpp
    assembly/snapshot_backup.cpp
    gateway/attachments.cpp
    gateway/client_requests.cpp
    gateway/gateway.cpp
    gateway/gateway_state.cpp
    gateway/keep_alive_batch.cpp
    health/cluster_health.cpp
    node/log_writer.cpp
    node/node.cpp
    node/node_members.cpp
    node/overdue_sessions.cpp
    peers/peer_admission.cpp
    peers/peer_links.cpp
    peers/peers.cpp
    rules/membership.cpp
    rules/membership_newcomers.cpp
    rules/membership_reports.cpp
    rules/replica_state.cpp
    session/delivery_order.cpp
    session/leader_link.cpp
    session/leader_search.cpp
    session/live_session.cpp
    session/pending_calls.cpp
    session/session_lifecycle.cpp
    snapshots/snapshot_fetcher.cpp
    snapshots/snapshot_keeper.cpp
    snapshots/snapshot_sender.cpp)
file(GLOB_RECURSE common CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *.cpp)
list(REMOVE_ITEM common ${with_probes})
atomix_library(
  atomix_actors
  SOURCES ${with_probes}
  COMMON ${common}
  DEPENDS atomix_core atomix_storage atomix_net atomix_resources atomix::caf
  PRIVATE_DEPENDS absl::time atomix::asio)
