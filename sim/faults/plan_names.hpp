// SPDX-License-Identifier: Apache-2.0
/// \file What the names in a plan mean in one world: hosts of the cluster, users' nodes, or tags.
#pragma once

#include "sim/faults/fitted_plan.hpp"

namespace atomix::sim {

/// Afterwards no target is `unknown`. Users' nodes and roles come before the names of the cluster,
/// and those before tags. Errors: invalid_argument – a name means nobody; with those that exist.
[[nodiscard]] absl::Status resolve_names(plan_file& file, const plan_world& w);

}  // namespace atomix::sim
