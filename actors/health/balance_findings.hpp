// SPDX-License-Identifier: Apache-2.0
/// \file Health findings about the balancing goal that the leader reports.
#pragma once

#include "actors/health/cluster_health.hpp"

namespace atomix::actors::health_rules {

/// Too few voters are a problem. Ignored options are only a note, because they disagree during
/// every rolling change of them.
void add_balance_findings(const member_status& leader, cluster_health& to);

}  // namespace atomix::actors::health_rules
