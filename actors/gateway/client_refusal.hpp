// SPDX-License-Identifier: Apache-2.0
/// \file The only code that ends the connection of a client. Checks elsewhere return a status, so
/// no connection disappears while one of its requests is handled.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

/// Tells the client why, and closes its connection. Requires: it is open.
void refuse_client(gateway_self self, net::connection_id connection, const absl::Status& why);
void on_client_closed(gateway_self self, const connection_closed& c);

}  // namespace atomix::actors
