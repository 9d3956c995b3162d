// SPDX-License-Identifier: Apache-2.0
/// \file What the operator tries out after the faults, when nothing else can be the cause.
#pragma once

#include "sim/operator/operator_desk.hpp"

namespace atomix::sim {

/// Asks for the cluster's health, and ends as many members as that says may fail. Writes must go
/// on.
void inspect(operator_desk& desk, const fault& f);

/// All disks need longer than the election timeout, and the leader ends. Writes must go on.
void elect_with_slow_disks(operator_desk& desk);

}  // namespace atomix::sim
