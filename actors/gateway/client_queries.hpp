// SPDX-License-Identifier: Apache-2.0
/// \file How the gateway handles a query, which is either for the leader or for this member in any
/// role.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

/// Errors: the client exceeds a limit, and must be refused.
[[nodiscard]] absl::Status handle_query(
    gateway_self self, const client_connection& client, const net::query_request& r);

/// See `direct_reads`.
[[nodiscard]] bool admit_direct_read(gateway_self self, query_order& order);

}  // namespace atomix::actors
