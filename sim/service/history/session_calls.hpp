// SPDX-License-Identifier: Apache-2.0
/// \file Whether a session kept the order of its states, of its answers, and of a close and the
/// calls around it.
#pragma once

#include "sim/service/history/log_order_check.hpp"

#include <vector>

namespace atomix::sim {

/// Whether a client may be told `next` right after `before`.
[[nodiscard]] bool may_follow(session_state before, session_state next);

/// `log` is what the log has of `s`, and `places` says where each call took effect.
[[nodiscard]] std::vector<history_violation> judge_session_calls(
    const client_history& book,
    const recorded_session& s,
    const reference_session& log,
    const call_places& places,
    const circumstances& around);

}  // namespace atomix::sim
