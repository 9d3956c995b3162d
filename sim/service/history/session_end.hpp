// SPDX-License-Identifier: Apache-2.0
/// \file Checks that a session ended correctly: when the cluster gives away what it held, its
/// client must no longer rely on it.
#pragma once

#include "sim/service/history/client_history.hpp"
#include "sim/service/history/history_violation.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/history/reference_replay.hpp"

#include <vector>

namespace atomix::sim {

/// `s` is the client's record of the session, and `log` is what the log says of it.
[[nodiscard]] std::vector<history_violation> judge_end(
    const client_history& book,
    const recorded_session& s,
    const reference_session& log,
    const std::vector<committed_entry>& entries,
    const circumstances& around);

}  // namespace atomix::sim
