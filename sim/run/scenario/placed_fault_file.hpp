// SPDX-License-Identifier: Apache-2.0
/// \file The list "placed_faults" of a scenario file.
#pragma once

#include "sim/run/scenario/scenario_fields.hpp"
#include "sim/world/plans/placed_fault.hpp"

#include <nlohmann/json.hpp>

#include <span>
#include <vector>

namespace atomix::sim {

[[nodiscard]] nlohmann::ordered_json json_of_placed(const placed_fault& f);
/// Returns the faults sorted by start; none if `file` has no such list. Throws as `file` does.
[[nodiscard]] std::vector<placed_fault> read_placed_faults(
    scenario_fields& file, std::span<const user_node> nodes);

}  // namespace atomix::sim
