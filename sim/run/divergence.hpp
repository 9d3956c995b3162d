// SPDX-License-Identifier: Apache-2.0
/// \file Finds the first event at which two runs of one scenario differ. Runs must be
/// deterministic; if they are not, this event points to the cause.
#pragma once

#include "sim/run/run.hpp"
#include "sim/run/scenario/scenario.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace atomix::sim {

struct divergence {
  /// The last checkpoint with equal hashes; see `trace::checkpoint_every`.
  std::uint64_t checkpoint = 0;
  std::uint64_t event = 0;  ///< counted as `run_options::until_event`; 0: not found
  std::string first;        ///< the event in the first run
  std::string second;       ///< the event in the second run
  [[nodiscard]] std::string words() const;
};

/// Runs `what` again and compares with `once`, the report of a run with `run_options::checkpoints`.
/// If they differ, two more runs find the event, unless these two happen to be equal.
[[nodiscard]] std::optional<divergence> find_divergence(
    const scenario& what, const run_options& options, const run_report& once);

}  // namespace atomix::sim
