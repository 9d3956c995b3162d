// SPDX-License-Identifier: Apache-2.0
/// \file Whether a session heard what it was to hear: the events that the log has for it, all of
/// them, in order, each before whatever was told later; and nothing that it does not ask for any
/// more.
#pragma once

#include "sim/history/client_history.hpp"
#include "sim/history/history_violation.hpp"
#include "sim/history/log_order_check.hpp"
#include "sim/history/reference_replay.hpp"

#include <vector>

namespace atomix::sim {

/// `due` is what the log has of the session that heard `heard`.
[[nodiscard]] std::vector<history_violation> judge_events(
    const client_history& book,
    const recorded_session& heard,
    const reference_session& due,
    const std::vector<committed_entry>& log,
    const circumstances& around);

}  // namespace atomix::sim
