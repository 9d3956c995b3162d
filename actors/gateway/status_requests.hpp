// SPDX-License-Identifier: Apache-2.0
/// \file Collects the status of a replica from its actors, in one round for all waiting requests.
/// No answer is older than its request.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

void request_status(gateway_self self, status_wanted wanted);
/// Errors: resource_exhausted.
[[nodiscard]] absl::Status request_status(
    gateway_self self, client_connection& client, const wire::StatusRequest& r);

}  // namespace atomix::actors
