// SPDX-License-Identifier: Apache-2.0
/// \file What the members report of their resources: states that differ, migrations that failed,
/// and exceptions.
#pragma once

#include "actors/health/cluster_health_text.hpp"

#include <vector>

namespace atomix::actors::health_rules {

/// Of two members that differ, it names the one that differs from more members; both if they tie.
[[nodiscard]] std::vector<health_finding> faults_of_machines(const std::vector<server>& servers);

}  // namespace atomix::actors::health_rules
