// SPDX-License-Identifier: Apache-2.0
/// \file The assumptions under which the history of a run is judged.
#pragma once

#include "sim/run/scenario/scenario.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/operator/context/operator_context.hpp"

namespace atomix::sim {

/// `has_embedded_callers`: the history has a caller on each replica's host, after the clients.
/// `run` must outlive the result.
[[nodiscard]] circumstances circumstances_of(
    const scenario& what, const operator_context& run, bool has_embedded_callers);

/// Counts the conditional checks that these circumstances turn on.
void count_windows(const circumstances& around);

}  // namespace atomix::sim
