// SPDX-License-Identifier: Apache-2.0
/// \file What a gateway takes from one client.
#pragma once

#include "actors/gateway/gateway_requests.hpp"

namespace atomix::actors {

// What one connection may have here at once, beside its calls (`connection_limits`). One that wants
// more is told so and cut off.
inline constexpr std::size_t entry_bytes_max = 8U << 20U;
inline constexpr std::size_t small_entry_bytes_max = 1U << 10U;  // keep-alives and their like
inline constexpr std::size_t token_bytes_max = 64;
inline constexpr unsigned keep_alives_max = 1'000;
inline constexpr unsigned openings_max = 1'000;
inline constexpr std::size_t sessions_max = 10'000;
inline constexpr unsigned statuses_max = 1'000;
// Of what one read brings. A client's frames have at most 1 MiB, or one request.
inline constexpr std::size_t requests_max = 262'144;

/// Tells the client why, and closes its connection.
void refuse_client(gateway_self self, net::connection_id connection, const absl::Status& why);
/// False, and the client is refused, if it asks for too much.
bool within(gateway_self self, net::connection_id connection, bool fits, const std::string& what);
bool within_size(
    gateway_self self, net::connection_id connection, std::size_t size, std::size_t size_max);
[[nodiscard]] std::vector<queue_level> queues_of(const gateway_state& s);

}  // namespace atomix::actors
