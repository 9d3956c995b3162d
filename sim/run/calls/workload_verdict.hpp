// SPDX-License-Identifier: Apache-2.0
/// \file Judges recorded calls by a model that looks for anomalies, such as list-append.
#pragma once

#include "sim/checker/workload.hpp"
#include "sim/run/calls/checked_calls.hpp"
#include "sim/world/engine/violations.hpp"

#include <optional>
#include <span>
#include <string>

namespace atomix::sim {

/// A violation is called "consistency of NAME".
inline constexpr const char* consistency_check = "consistency";

struct workload_verdict {
  std::optional<violation> found;
  std::string doubt;  ///< why the calls show too little; empty if they do not
};

/// Judges the calls of `all` at `numbers`, which are in the order of their beginnings. It marks the
/// anomalies in them, and adds to `all.checked`.
/// Errors: invalid_argument – a call does not fit the model.
[[nodiscard]] absl::StatusOr<workload_verdict> judge_workload(
    const checker::workload& model,
    const std::string& name,
    std::span<const std::size_t> numbers,
    own_calls& all);

/// Replaces the checker's "by process 3" in `text` with the caller, as in "by c1". Operation `i` of
/// `checked` is `calls[numbers[i]]`.
[[nodiscard]] std::string with_callers(
    const std::string& text,
    const checker::history& checked,
    std::span<const std::size_t> numbers,
    const std::vector<call_bar>& calls);

}  // namespace atomix::sim
