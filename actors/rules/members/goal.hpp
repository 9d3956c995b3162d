// SPDX-License-Identifier: Apache-2.0
/// \file The leader's balancing goal: how many voters and passive members to keep. Pure.
///
/// The goal is in the limits of the configuration. A command sets it. Until then, the leader
/// records it from the members' options whenever all members are connected and agree.
#pragma once

#include "actors/base/member_status.hpp"
#include "actors/rules/members/connected_members.hpp"

#include <optional>

namespace atomix::actors {

[[nodiscard]] std::optional<balance_goal> recorded_goal(const raft::configuration& c);
/// Whether a command has set the recorded goal.
[[nodiscard]] bool is_goal_set(const raft::configuration& c);
/// Records the goal of a command. Requires: `feature_balance_goal` is on in `c`.
void set_goal(raft::configuration& c, const balance_goal& goal);
/// Brings a goal that no command has set up to date with the options. That turns no feature on, so
/// members can still be rolled back to an older version.
void record_options(const connected_members& peers, raft::configuration& c);

/// Returns the recorded goal. Without one, the options apply if the connected members agree, but
/// they demote no voter while a member is absent, because its options may differ.
[[nodiscard]] balance_goal goal_in_force(
    const connected_members& peers, const raft::configuration& c);
[[nodiscard]] balance_status report_goal(
    const connected_members& peers, const raft::configuration& c);

}  // namespace atomix::actors
