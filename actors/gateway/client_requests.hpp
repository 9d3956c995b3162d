// SPDX-License-Identifier: Apache-2.0
/// \file What the gateway does with each request of a client.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

/// Returns an error if the client's session belongs to another cluster. A server that does not know
/// its own cluster yet accepts every client, and must ask again once it does.
[[nodiscard]] absl::Status check_cluster_of(
    const gateway_state& s, const client_connection& client);

/// Handles the frames of one read, up to the first error. The client must then be refused.
[[nodiscard]] absl::Status handle_frames(
    gateway_self self, client_connection& client, const std::vector<net::frame>& frames);
/// Tells a client which server this is, and where the members are.
void send_hello(gateway_self self, net::connection_id to);
/// Tells a client which member is the leader.
void redirect(gateway_self self, net::connection_id to);

}  // namespace atomix::actors
