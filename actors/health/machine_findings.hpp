// SPDX-License-Identifier: Apache-2.0
/// \file What the members report of their resources: states that differ, migrations that failed,
/// and exceptions.
#pragma once

#include "actors/health/cluster_health_text.hpp"

#include <vector>

namespace atomix::actors::health_rules {

/// If two members differ, both are reported, unless one does not answer and differs from more
/// members. A member that still answers may be right, although it is in the minority.
[[nodiscard]] std::vector<health_finding> faults_of_machines(const std::vector<server>& servers);

}  // namespace atomix::actors::health_rules
