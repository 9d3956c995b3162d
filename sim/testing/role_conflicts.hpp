// SPDX-License-Identifier: Apache-2.0
/// \file Finds the mistakes that only show between the roles of an experiment.
#pragma once

#include "sim/testing/experiment.hpp"

#include <optional>
#include <string>
#include <vector>

namespace atomix::testing {

struct role_conflict {
  std::string role;
  std::string sentence;  ///< begins with the name of an option, and a colon
};

[[nodiscard]] std::vector<std::string> names_of_nodes(const experiment::named_role& role);
/// Requires: the roles have at most `sim::user_nodes_max` nodes.
[[nodiscard]] std::optional<role_conflict> conflict_among(
    const std::vector<experiment::named_role>& roles);

}  // namespace atomix::testing
