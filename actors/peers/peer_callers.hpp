// SPDX-License-Identifier: Apache-2.0
/// \file The nodes that have dialled this member: which are accepted, and which are refused.
#pragma once

#include "actors/base/refusal.hpp"
#include "actors/peers/peer_links.hpp"

#include "net/frame.hpp"

#include <string>

namespace atomix::actors {

void on_hello(peers_self self, net::connection_id connection, const net::frame& f);
/// Requires: the caller was accepted.
void on_caller_gone(peers_self self, net::connection_id connection);

void refuse(
    peers_self self,
    net::connection_id connection,
    const absl::Status& why,
    refusal_kind kind = refusal_kind::plain);
void refuse_removed(peers_self self, net::connection_id connection, const peer_hello& g);

/// This member stops. The note keeps it from doing the same harm after each restart.
void stop_for_good(peers_self self, note which, const std::string& value, const std::string& why);

}  // namespace atomix::actors
