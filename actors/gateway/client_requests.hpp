// SPDX-License-Identifier: Apache-2.0
/// \file What the gateway does with each request of a client.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

/// Handles the frames of one read, up to the first error. The client must then be refused.
[[nodiscard]] absl::Status handle_frames(
    gateway_self self, client_connection& client, const std::vector<net::frame>& frames);
/// Tells a client which server this is, and where the members are.
void send_hello(gateway_self self, net::connection_id to);
/// Tells a client who leads.
void redirect(gateway_self self, net::connection_id to);

}  // namespace atomix::actors
