// SPDX-License-Identifier: Apache-2.0
/// \file Checks that a session received its events: all that the log has for it, in order, each
/// before any later reply, and none after it has unsubscribed.
#pragma once

#include "sim/service/history/client_history.hpp"
#include "sim/service/history/history_violation.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/history/reference_replay.hpp"

#include <vector>

namespace atomix::sim {

/// `heard` is the client's record of the session, and `due` is what the log says of it.
[[nodiscard]] std::vector<history_violation> judge_events(
    const client_history& book,
    const recorded_session& heard,
    const reference_session& due,
    const std::vector<committed_entry>& log,
    const circumstances& around);

}  // namespace atomix::sim
