// SPDX-License-Identifier: Apache-2.0
/// \file The node's part in who belongs to the cluster: carries out what `membership` says.
#pragma once

#include "actors/node/node.hpp"

namespace atomix::actors {

/// Call this after each message. It starts the next change of members, if any, and publishes the
/// roster.
void follow_members(node_self self);

/// Writes a new UUID to the disk, because this member has lost entries that it acknowledged.
void begin_renewal(node_self self);
/// Continues under the new id as a newcomer that replaces its former self, as after a lost disk.
void finish_renewal(node_self self, const number_renewed& now);
void on_list_agrees(node_self self);
void on_refused(node_self self, const refused_by_member& refusal);

void on_peer_hello(node_self self, peer_greeted greeted);
void want_features(node_self self, const features_wanted& order);
void remove_member(node_self self, const removal& order);
/// Does nothing unless the log is empty.
void want_init(node_self self, const init_wanted& order);

}  // namespace atomix::actors
