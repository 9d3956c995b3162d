// SPDX-License-Identifier: Apache-2.0
/// \file Checks progress in the fault-free window: calls are answered at once, deadlines are met,
/// and sessions stay alive. At other times a fault may be the excuse, and retries hide what was
/// lost without one.
#pragma once

#include "sim/service/history/fault_free_window.hpp"
#include "sim/service/history/history_violation.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/history/reference_replay.hpp"
#include "sim/world/engine/time.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace atomix::sim {

/// Part of `log_order_check`. The constructor's arguments must outlive it.
class fault_free_checks {
 public:
  fault_free_checks(const client_history& book, const fault_free_window& quiet)
      : book_(book), quiet_(quiet) {}

  /// Checks the time after `last` was applied, in which nothing else was committed until `next`.
  void follow(const committed_entry& last, sim_time next, const reference_replay& replayed);
  /// Checks that log time did not fall behind at a change of leader: if `e` starts a term, its log
  /// time must include the time from the commit of `last`, the entry before it, to the old leader's
  /// failure.
  /// Requires: no fault of this run changes a clock.
  void follow_time(const committed_entry& last, const committed_entry& e);
  /// Returns the violations, at most one of each kind.
  [[nodiscard]] std::vector<history_violation> take_violations(
      const std::map<session_id, reference_session>& sessions);

 private:
  void follow_time_of_day(
      const committed_entry& last, sim_time next, std::optional<std::uint64_t> awaited);
  void check_time_of_day(const committed_entry& last);
  void check_calls();
  void check_closings(const std::map<session_id, reference_session>& sessions);
  [[nodiscard]] bool may_expire(sim_duration timeout, sim_time at) const;
  void check_sessions(const std::map<session_id, reference_session>& sessions);

  const client_history& book_;
  fault_free_window quiet_;
  std::vector<history_violation> found_;
  std::optional<std::uint64_t> awaited_;  // a time of day
  sim_time awaited_since_ = 0;
};

}  // namespace atomix::sim
