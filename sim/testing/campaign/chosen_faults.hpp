// SPDX-License-Identifier: Apache-2.0
/// \file The faults of a test: the kinds that its options name, its plan file, and its own steps.
#pragma once

#include "sim/run/system_under_test.hpp"
#include "sim/testing/nodes.hpp"
#include "sim/testing/plan.hpp"
#include "sim/world/plans/fitted_plan.hpp"

#include <memory>
#include <set>
#include <string>
#include <vector>

namespace atomix::testing {

/// The list of faults of a system file that names none: those that most systems claim to survive.
inline constexpr const char* usual_faults = "usual";

struct chosen_faults {
  std::set<sim::fault_kind> kinds;
  std::shared_ptr<const sim::fitted_plan> plan;   ///< null: there is no plan file
  std::shared_ptr<const sim::fitted_plan> steps;  ///< null: the experiment has none
};

/// Errors: invalid_argument – a size, the time or the disk is not possible.
[[nodiscard]] absl::Status check_options(const options& how);

/// Errors: invalid_argument – a name is unknown, or a kind or a step has no possible target.
[[nodiscard]] absl::StatusOr<chosen_faults> choose_faults(
    const sim::system_description& about, const options& how, bool is_real);

/// Returns `steps` as TOML for `sim::system_description::steps`, one line each.
[[nodiscard]] std::string steps_as_toml(const std::vector<fault_step>& steps);

[[nodiscard]] bool may_cut_power(sim::fault_kind kind);

}  // namespace atomix::testing
