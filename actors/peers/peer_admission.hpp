// SPDX-License-Identifier: Apache-2.0
/// \file Accepts or refuses the nodes that dial this member.
#pragma once

#include "actors/peers/peers_state.hpp"

namespace atomix::actors {

void on_hello(peers_self self, net::connection_id connection, const net::frame& f);
/// Requires: the caller was accepted.
void on_caller_gone(peers_self self, net::connection_id connection);
void refuse_caller(
    peers_self self,
    net::connection_id connection,
    const absl::Status& why,
    refusal_kind kind = refusal_kind::plain);

/// Call this after the roster has changed. It refuses removed members, and updates callers that are
/// behind.
void recheck_membership(peers_self self);
/// Checks the callers again. Call it after the access rules have changed.
void recheck_identities(peers_self self);

/// Counts a server that belongs to no other cluster, while this member asks its list. Tells the
/// node when they are a majority.
void note_agreement(peers_self self, node_id server);

/// Stops this member. It writes a note that stops it again after each restart.
void stop_permanently(
    peers_self self, note which, const std::string& value, const std::string& why);

}  // namespace atomix::actors
