// SPDX-License-Identifier: Apache-2.0
/// \file The node's part in who belongs to the cluster: carries out what `membership` says.
#pragma once

#include "actors/node/node.hpp"

namespace atomix::actors {

/// After each message: takes the next step if there is one, and tells the others who is there.
void follow_members(node_self self);

/// This member has less than it acknowledged: it notes a new UUID on its disk.
void begin_renewal(node_self self);
/// It goes on as a newcomer, which takes its own place as one with an emptied disk does.
void finish_renewal(node_self self, const number_renewed& now);

void on_peer_hello(node_self self, peer_greeted greeted);
void want_features(node_self self, const features_wanted& order);
void remove_member(node_self self, const removal& order);

}  // namespace atomix::actors
