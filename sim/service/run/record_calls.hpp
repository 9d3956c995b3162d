// SPDX-License-Identifier: Apache-2.0
/// \file The calls of a run as its report shows them: what clients asked of objects and when they
/// were answered, in the words of `sim/checker`, each at its position in the order of the log.
#pragma once

#include "sim/service/history/client_history.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/resources/operation_words.hpp"
#include "sim/world/record/record.hpp"

#include <vector>

namespace atomix::sim {

/// Returns the calls of `book`, at the same positions. `places` says where each call took effect
/// and which sessions ended, as `judge` found. A call that waited (for a lock, for a leadership)
/// lasts until the event that ended the wait. What a session held when it ended is released by
/// synthetic calls: see `call_bar::implied`.
[[nodiscard]] std::vector<call_bar> record_calls(
    const client_history& book, const call_places& places, const more_words& more = {});

/// Marks the calls that the violations name as impossible.
/// Requires: `calls` are those of the history that was judged.
void mark_calls(
    const std::vector<history_violation>& history_violations, std::vector<call_bar>& calls);

}  // namespace atomix::sim
