// SPDX-License-Identifier: Apache-2.0
/// \file What `status` says of clocks that are wrong, and of members that are far apart.
#pragma once

#include "actors/health/cluster_health.hpp"

namespace atomix::actors::health_rules {

void add_distance_findings(const member_answers& given, cluster_health& to);

}  // namespace atomix::actors::health_rules
