// SPDX-License-Identifier: Apache-2.0
/// \file The names of faults as people write them, in flags, options, plans and scenario files.
#pragma once

#include "sim/world/plans/fault_plan.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {

/// Returns ` Did you mean "NAME"?` with the nearest of the `known` names; empty if none is near.
[[nodiscard]] std::string suggest_fault_name(
    std::string_view unknown, const std::vector<std::string_view>& known);

/// Parses names of faults that commas separate. "all" stands for the kinds in `all`, "none" for no
/// kind, and "-NAME" leaves out a kind. `may_name` is asked about each kind that is added by name.
/// Errors: invalid_argument, with the valid names; or those of `may_name`.
[[nodiscard]] absl::StatusOr<std::set<fault_kind>> parse_fault_list(
    std::string_view text,
    const std::set<fault_kind>& all,
    const std::function<absl::Status(fault_kind)>& may_name = nullptr);
/// The same, where "all" stands for `all_fault_kinds`.
[[nodiscard]] absl::StatusOr<std::set<fault_kind>> parse_fault_kinds(std::string_view text);

}  // namespace atomix::sim
