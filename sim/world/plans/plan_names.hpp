// SPDX-License-Identifier: Apache-2.0
/// \file What the names in a plan mean in one world: hosts of the cluster, users' nodes, or tags.
#pragma once

#include "sim/world/plans/fitted_plan.hpp"

namespace atomix::sim {

/// Resolves all `unknown` targets. Users' nodes and roles take precedence over the names of the
/// cluster, and those over tags.
/// Errors: invalid_argument – a name matches nothing; the text lists the valid ones.
[[nodiscard]] absl::Status resolve_names(plan_file& file, const plan_world& w);

}  // namespace atomix::sim
