// SPDX-License-Identifier: Apache-2.0
/// \file Which members are active, passive or reserve. Pure.
#pragma once

#include "actors/rules/members/membership.hpp"

#include <absl/status/statusor.h>

#include <optional>
#include <string>

namespace atomix::actors {

/// Turns `feature_kinds` on in `c`. Errors: failed_precondition – which members lack it.
[[nodiscard]] absl::Status use_kinds(const connected_members& peers, raft::configuration& c);
/// Whether balancing is on, the member votes, and a spare is available to replace it.
[[nodiscard]] bool can_be_relieved(const membership& known, const raft::core& core, node_id member);
/// Returns `c` after the next step of balancing, or nothing if no step is needed.
[[nodiscard]] std::optional<raft::configuration> next_balance(
    const membership& known, const raft::core& core, raft::configuration c);
/// The configuration in which the member called `name` is of that kind, or why there is none.
[[nodiscard]] absl::StatusOr<raft::configuration> with_kind(
    const membership& known, const raft::core& core, const std::string& name, member_kind kind);

}  // namespace atomix::actors
