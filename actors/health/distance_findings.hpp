// SPDX-License-Identifier: Apache-2.0
/// \file What `status` says of clocks that are wrong, of members that are far apart, and of a
/// cluster in which no leader has answered.
#pragma once

#include "actors/health/cluster_health.hpp"

#include <string>

namespace atomix::actors {

/// Says that the members know no leader, and which of them vote. Or else, that they follow a leader
/// which has not answered.
[[nodiscard]] std::string sentences_without_leader(const member_answers& given);

namespace health_rules {

void add_distance_findings(const member_answers& given, cluster_health& to);

}  // namespace health_rules
}  // namespace atomix::actors
