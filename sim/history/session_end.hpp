// SPDX-License-Identifier: Apache-2.0
/// \file Whether a session ended as it had to: for the cluster, which gives away what it held, and
/// for its client, who must not believe in it any more by then.
#pragma once

#include "sim/history/client_history.hpp"
#include "sim/history/history_violation.hpp"
#include "sim/history/log_order_check.hpp"
#include "sim/history/reference_replay.hpp"

#include <vector>

namespace atomix::sim {

/// `log` is what the log has of the session that its client knows as `s`.
[[nodiscard]] std::vector<history_violation> judge_end(
    const client_history& book,
    const recorded_session& s,
    const reference_session& log,
    const std::vector<committed_entry>& entries,
    const circumstances& around);

}  // namespace atomix::sim
