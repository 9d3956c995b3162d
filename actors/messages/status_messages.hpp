// SPDX-License-Identifier: Apache-2.0
/// \file How the gateway collects the status from the other actors. Included by messages.hpp.
#pragma once

#include "actors/base/member_status.hpp"

#include "net/transport.hpp"

#include "raft/core/core.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

namespace atomix::actors {

/// A request for the status, sent to the gateway by a client or by the process itself.
struct status_wanted {
  status_scope scope;
  net::connection_id connection;                      ///< none: the status goes to `done`
  std::function<void(member_status)> done = nullptr;  ///< on the actors' thread
  bool is_for_page = false;                           ///< see `wire::StatusRequest`
};

struct view_request {
  bool with_holders = false;
  bool with_queues = false;
  std::size_t sessions_max = 0;    ///< the most sessions to list
  session_id sessions_after = {};  ///< list only sessions with higher ids
};
/// What the log says of a session.
struct session_view {
  session_id id;
  std::string principal;
  std::uint64_t timeout_ms = 0;
  log_time end;
  bool is_expiring = false;
};
struct node_view {
  raft::status status;
  std::map<node_id, raft::peer_status> peers;
  member_activity activity = {};
  std::vector<queue_level> queues = {};
  bool directory_is_gone = false;
  std::vector<state_difference> differences = {};
  distance_status distance = {};
};
struct applier_view {
  index_t applied;
  std::uint64_t sessions = 0;
  std::uint64_t resources = 0;
  std::vector<resource_holder> holders = {};
  std::vector<queue_level> queues = {};
  std::uint64_t machine_exceptions = 0;
  failed_migrations unmigrated = {};
  std::uint64_t bytes_applied = 0;  ///< log bytes applied since startup
  index_t changed = {};             ///< the last entry that changed a resource
  std::uint64_t member_reads = 0;
  std::vector<resource_summary> summaries = {};
  full_stores full = {};
  std::string unfinished_import = {};                    ///< see `member_status`
  std::vector<std::vector<session_id>> summarized = {};  ///< the sessions of each summary
  std::map<std::string, std::uint64_t, std::less<>> resource_counts =
      {};  ///< by type; filled along with the holders
  std::vector<session_view> session_list = {};
  std::uint64_t reads = 0;
};

}  // namespace atomix::actors
