// SPDX-License-Identifier: Apache-2.0
/// \file The node's part in comparing the states of the members. See `state_comparison`.
#pragma once

#include "actors/node/node.hpp"

namespace atomix::actors {

/// Sets the members to compare with. Call it when they have changed.
void compare_with(node_self self, const std::set<node_id>& members);
/// A leader asks for the next slice, if that is due.
void request_comparison(node_self self);
/// Stops this member soon after its state was found to differ from a majority of independent
/// members. Returns true if it stopped.
[[nodiscard]] bool stop_if_outvoted(node_self self);
void on_own_slice(node_self self, hashed_slice own);
void on_peer_hashes(node_self self, peer_hashes in);
[[nodiscard]] std::vector<state_difference> differences_of(const node_state& s);

}  // namespace atomix::actors
