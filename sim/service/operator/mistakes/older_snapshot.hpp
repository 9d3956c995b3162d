// SPDX-License-Identifier: Apache-2.0
/// \file A replica restarts with its newest snapshot damaged, and must use the one before.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

namespace atomix::sim {

/// Waits during the fault until the replica has a snapshot.
void restart_from_older_snapshot(operator_context& context, const fault& f);

}  // namespace atomix::sim
