// SPDX-License-Identifier: Apache-2.0
/// \file The connections that a member dials to others: when, and what is said first. Included by
/// peers.cpp only.
#pragma once

#include "actors/peers/peers.hpp"

#include <chrono>
#include <string>

namespace atomix::actors {

using peers_self = peers_actor::stateful_pointer<peers_state>;

// A connection that stood for less was of no use: there are proxies that accept for servers that
// are down.
inline constexpr std::chrono::seconds useful_time{1};

void say(peers_self self, severity level, const std::string& sentence);

// Links go by the keys of `peers_state::links`.
void dial(peers_self self, const std::string& key);
void redial_later(peers_self self, const std::string& key);
/// Its greeting says that it is there.
void redial_now(peers_self self, const std::string& key);
/// Says who this member is. Requires: the link is up.
void introduce(peers_self self, const peer_link& link);

/// The node hears of it, unless nobody was known there.
void lost(peers_self self, const peer_down& what);
/// Says why there is no connection, once.
void complain(peers_self self, peer_link& link, const absl::Status& why);
/// Whether that peer has dialled this member.
[[nodiscard]] bool is_connected_here(const peers_state& s, node_id peer);
/// Closes the connection of a link, as if it had failed for that reason; silently if it is ok.
void drop_connection(peers_self self, net::connection_id dialled, const absl::Status& why);
/// The connection of a link has ended: it is dialled again after a pause.
void on_link_closed(peers_self self, net::connection_id dialled, const absl::Status& why);
void forget_strangers(peers_self self);

}  // namespace atomix::actors
