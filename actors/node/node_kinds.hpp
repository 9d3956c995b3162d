// SPDX-License-Identifier: Apache-2.0
/// \file The node's part in kinds of members: requests of operators, orderly stops, and reserves.
#pragma once

#include "actors/node/node.hpp"

namespace atomix::actors {

void change_kind(node_self self, const kind_change& order);
void want_balance(node_self self, const balance_wanted& order);
void retire(node_self self, const retirement& order);
/// Advances pending changes of kind and a pending retirement, and answers those that are finished.
void follow_kinds(node_self self);

/// Call this at each wake-up. A silent member causes no change in the core, so it must be polled
/// for.
void review_members(node_self self);

/// Sends the configuration to the reserves, if this node leads.
void tell_reserves(node_self self);
void on_members_told(node_self self, const peer_said& in);

}  // namespace atomix::actors
