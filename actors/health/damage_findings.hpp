// SPDX-License-Identifier: Apache-2.0
/// \file What the members report about damaged files.
#pragma once

#include "actors/health/cluster_health.hpp"

namespace atomix::actors::health_rules {

/// Damage that is not repaired yet is the first problem, because it explains others. Repaired
/// damage is a note.
void add_damage_findings(const member_answers& given, cluster_health& to);

/// A member without its data directory is a problem, and may be the reason that there is no leader.
void add_lost_directories(const member_answers& given, cluster_health& to);

}  // namespace atomix::actors::health_rules
