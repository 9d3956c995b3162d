// SPDX-License-Identifier: Apache-2.0
/// \file Whom a member is to be connected to: from the log, from the operator, and from what other
/// members name.
#pragma once

#include "actors/peers/peer_links.hpp"

#include "net/frame.hpp"

namespace atomix::actors {

/// A link to a node that has greeted, at the address that it named.
void link_to_caller(peers_self self, const peer_hello& g);

/// Links to all listed members, and to nobody else.
void list_all(peers_self self);
/// Tells a caller which node it has reached. If it has meant this one, it greets again.
void name_self(peers_self self, net::connection_id caller);

/// The same, and where the members are, if that is known.
void name_members(peers_self self, net::connection_id newcomer);
/// Another member has said where they are.
void on_members_named(peers_self self, net::connection_id connection, const net::frame& f);

}  // namespace atomix::actors
