// SPDX-License-Identifier: Apache-2.0
/// \file Clients that another member relays. They have their own name and rights, not the member's.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

/// Gives `client` the identity that the frame `RelayedClient` names, and confirms it.
/// Errors: invalid_argument; those of `check_relay`.
[[nodiscard]] absl::Status accept_relayed(
    const gateway_state& s, client_connection& client, const net::frame& origin);

/// Ok for a client that is not relayed.
/// Errors: permission_denied – the relay is no member; unauthenticated – the client needs TLS.
[[nodiscard]] absl::Status check_relay(const gateway_state& s, const client_connection& client);

}  // namespace atomix::actors
