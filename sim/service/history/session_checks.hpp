// SPDX-License-Identifier: Apache-2.0
/// \file Compares a client's record of one session with what the log says of it.
#pragma once

#include "sim/service/history/log_order_check.hpp"

#include <vector>

namespace atomix::sim {

struct judged_session {
  const client_history& book;
  const recorded_session& recorded;   ///< by its client
  const reference_session& replayed;  ///< from the log
  const std::vector<committed_entry>& entries;
  const circumstances& around;
};

/// Whether a client may be told `next` right after `before`.
[[nodiscard]] bool may_follow(session_state before, session_state next);

/// Checks that a session kept the order of its states, of its answers, and of a close and the calls
/// around it. `places` says where each call took effect.
[[nodiscard]] std::vector<history_violation> judge_session_calls(
    const judged_session& session, const call_places& places);

/// Checks that a session received its events: all that the log has for it, in order, each before
/// any later reply, and none after it has unsubscribed.
[[nodiscard]] std::vector<history_violation> judge_events(const judged_session& session);

/// Checks that a session ended correctly: when the cluster gives away what it held, its client must
/// no longer rely on it.
[[nodiscard]] std::vector<history_violation> judge_end(const judged_session& session);

}  // namespace atomix::sim
