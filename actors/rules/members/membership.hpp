// SPDX-License-Identifier: Apache-2.0
/// \file Who belongs to the cluster. The next change follows from what members say of each other,
/// and from the log. The node carries it out. Only a leader changes a cluster that exists.
///
/// The classes below hold the state. The rules are functions that read it: here, and in
/// founding.hpp, admission.hpp, goal.hpp, kinds.hpp and reports.hpp.
#pragma once

#include "actors/rules/members/connected_members.hpp"
#include "actors/rules/members/leaving_members.hpp"
#include "actors/rules/members/reserve_state.hpp"
#include "actors/rules/members/stalled_members.hpp"
#include "actors/rules/members/waiting_newcomers.hpp"
#include "actors/rules/members/wanted_settings.hpp"

#include "raft/core/core.hpp"

#include <absl/status/status.h>

#include <optional>
#include <string>

namespace atomix::actors {

struct membership {
  explicit membership(const membership_setup& own)
      : peers(own),
        reserve(own.reserve_at),
        stalled(own.election_timeout_ms, own.replace_after_ms) {}

  /// Records that `peer` has no connection to this member any more.
  void left(node_id peer) {
    peers.left(peer);
    newcomers.left(peer);
  }

  connected_members peers;
  reserve_state reserve;
  stalled_members stalled;
  waiting_newcomers newcomers;
  leaving_members removals;
  wanted_settings wanted;
  bool has_list_agreed = false;
  std::string last_refusal;  ///< why a member of a cluster has turned this newcomer away
};

/// Whether a restored or recovered member must not lead yet. The other servers of its list may have
/// been restored too, so before its first term a majority of the list must accept its hello. An
/// empty server accepts the members of only one cluster at a time.
/// Without a list that names others, the addresses to join are the list.
[[nodiscard]] bool waits_for_list(const membership& known, const raft::core& core);

/// Forgets the wanted settings that are in the log or cannot be met. A member that does not lead
/// forgets all of them.
void review_wanted(membership& known, const raft::core& core);
/// Returns the next change of members; nothing if none is due, or this node may not make it.
[[nodiscard]] std::optional<raft::input> next_change(
    const membership& known, const raft::core& core);
/// Returns why the member called `name` cannot be removed now, or ok.
[[nodiscard]] absl::Status check_removal(
    const membership& known, const raft::core& core, const std::string& name);

}  // namespace atomix::actors
