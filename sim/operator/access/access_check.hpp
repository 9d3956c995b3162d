// SPDX-License-Identifier: Apache-2.0
/// \file Compares what a client was told with the access rules at that place of the log.
#pragma once

#include "sim/history/reference_replay.hpp"
#include "sim/operator/access/audited_session.hpp"

#include <string>

namespace atomix::sim {

/// The first thing that `principal` has read, changed or been given without a rule, or a refused
/// write that has taken effect. Empty if there is none. Requires: no two writes of a value are
/// equal.
[[nodiscard]] std::string find_access_violation(
    const std::string& principal,
    const audit_trail& trail,
    const reference_replay& log,
    const resources::machine_registry& machines);

}  // namespace atomix::sim
