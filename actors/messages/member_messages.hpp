// SPDX-License-Identifier: Apache-2.0
/// \file Messages between a replica's actors about member kinds, and about reads at any member.
#pragma once

#include "actors/base/applied_index.hpp"

#include "net/frame.hpp"
#include "net/transport.hpp"

#include "raft/base/ids.hpp"
#include "raft/base/member_kind.hpp"

#include <absl/status/status.h>

#include <functional>
#include <memory>
#include <set>

namespace atomix::actors {

// ---- to the node

/// A frame of the type `members` or `read_index`.
struct peer_said {
  node_id from;
  net::frame frame;
};
/// A request to change a member's kind. `done` gets the outcome once, on the actors' thread.
struct kind_change {
  std::string name;
  member_kind kind = member_kind::active;
  std::function<void(const absl::Status&)> done;
};
/// This member is about to stop. `done` is called when a spare has its vote, or none can take it.
struct retirement {
  std::function<void()> done;
};

// ---- to the gateway

struct kind_changed {
  net::connection_id asked_by;
  absl::Status outcome;
};
/// The members that this member does not hear from.
struct absent_members {
  std::set<node_id> all;
};

// ---- without a message

struct query_order;
struct query_answer;

/// How an embedded replica answers a query of its own, while no actor runs. The gateway and the
/// applier each own their function, which returns false if the query must take the usual way.
struct direct_reads {
  using admission = std::function<bool(query_order&)>;
  using answering = std::function<bool(const query_order&, query_answer&)>;

  std::weak_ptr<admission> admit;
  std::weak_ptr<answering> answer;
  applied_index applied;
};

/// The gateway's timer for its `read_lease`.
struct lease_due {};

}  // namespace atomix::actors
