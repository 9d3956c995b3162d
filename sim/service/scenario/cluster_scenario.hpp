// SPDX-License-Identifier: Apache-2.0
/// \file The part of a scenario that belongs to our cluster, and the windows that follow from it.
#pragma once

#include "sim/run/scenario/scenario.hpp"
#include "sim/service/cluster/cluster_options.hpp"
#include "sim/service/history/fault_free_window.hpp"

namespace atomix::sim {

/// Returns a scenario with the default cluster, and without faults and calls.
[[nodiscard]] scenario cluster_scenario();

// These require a scenario of our cluster.
[[nodiscard]] cluster_options& cluster_of(scenario& s);
[[nodiscard]] const cluster_options& cluster_of(const scenario& s);
/// Returns the time without faults between the last fault and the calm end, or `now` if that is
/// earlier. It may contain a permanent fault that spares a majority. The window is empty on a
/// network that loses or corrupts frames.
[[nodiscard]] fault_free_window fault_free_window_until(const scenario& s, sim_time now);
/// The part of the run in which sessions have had time to adapt to distance, if that is its only
/// fault.
[[nodiscard]] fault_free_window distant_window_until(const scenario& s, sim_time now);

}  // namespace atomix::sim
