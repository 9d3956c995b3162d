// SPDX-License-Identifier: Apache-2.0
/// \file A fault plan for people: when, for how long, and what happens to whom.
#pragma once

#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <string>

namespace atomix::sim {

/// One line for each fault: "1.059000s for 3.000000s  killed          n2".
[[nodiscard]] std::string plan_text(const fault_plan& plan, const host_counts& hosts);

}  // namespace atomix::sim
