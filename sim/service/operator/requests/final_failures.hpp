// SPDX-License-Identifier: Apache-2.0
/// \file Failures that the operator causes after the faults, when no other fault interferes.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"
#include "sim/service/operator/requests/admin_client.hpp"

namespace atomix::sim {

/// Asks for the cluster's health, and ends as many members as that says may fail. Writes must go
/// on.
void inspect(operator_context& context, admin_client& admin, const fault& f);

/// All disks need longer than the election timeout, and the leader ends. Writes must go on.
void elect_with_slow_disks(operator_context& context);

}  // namespace atomix::sim
