// SPDX-License-Identifier: Apache-2.0
/// \file The focus of a run: one part of the product that the run keeps busy, with faults at the
/// moments that matter there.
#pragma once

#include "sim/service/cluster/cluster_options.hpp"
#include "sim/world/plans/fault_plan.hpp"

#include "raft/base/prng.hpp"

#include <absl/status/statusor.h>

#include <optional>
#include <string_view>
#include <vector>

namespace atomix::sim {

[[nodiscard]] std::string_view to_string(run_focus focus);
/// Parses the name of a focus. For "random" the result is empty.
/// Errors: invalid_argument, with the valid names.
[[nodiscard]] absl::StatusOr<std::optional<run_focus>> parse_focus(std::string_view text);

/// The short faults of one replica that suit any moment.
[[nodiscard]] const std::vector<fault_kind>& common_strikes();

[[nodiscard]] run_focus draw_focus(prng rng);

/// If there is a focus, replaces `replicas` and `clients`, where they are 0, with numbers that suit
/// it.
void draw_focus_size(prng rng, run_focus focus, std::size_t& replicas, std::size_t& clients);

/// Changes the settings that the focus needs.
void draw_focus_knobs(prng rng, run_focus focus, cluster_options& drawn);

/// Whether a run with this focus and these settings resets clients during bursts of calls.
[[nodiscard]] bool resets_during_bursts(run_focus focus, const cluster_options& drawn);

/// Keeps a share of `mix`, and adds episodes: a fault that starts the work in focus, and faults
/// that wait for a moment of that work. Without a focus the result is `mix`.
[[nodiscard]] fault_plan draw_focus_faults(
    prng rng, run_focus focus, const plan_limits& limits, fault_plan mix);

}  // namespace atomix::sim
