// SPDX-License-Identifier: Apache-2.0
/// \file Checks of sets, queues, counters, banks, ids and logs. Each takes the operations of one
/// object, and linear time but for a logarithm. They add to a report. Errors: invalid_argument – an
/// operation is unknown, or has a value of the wrong shape.
#pragma once

#include "sim/checker/history/anomaly.hpp"
#include "sim/checker/models/model.hpp"

namespace atomix::checker {

/// Has add and read. An element is lost if the last read lacks it, although it was acknowledged or
/// read before. A read that lacks it for a time is stale, which is allowed.
[[nodiscard]] absl::Status check_full_set(const part& p, anomaly_report& report);

/// Has enqueue, dequeue and drain, which returns a list. Each acknowledged element is delivered at
/// least once, in any order. That is judged if the last dequeue finds the queue empty.
[[nodiscard]] absl::Status check_total_queue(const part& p, anomaly_report& report);

/// Has add and read. A read includes each add that was acknowledged before it began, and may
/// include any other that began before it returned.
[[nodiscard]] absl::Status check_counter_bounds(const part& p, anomaly_report& report);

struct bank_rules {
  /// The total, or all balances; absent: what most reads show. A total of 0 means empty accounts.
  std::optional<value> initial;
  bool allows_overdraft = false;
};
/// Has transfer and read. Each read must show the same accounts and the same total, and each
/// balance of the last read must fit the transfers.
[[nodiscard]] absl::Status check_bank(
    const part& p, const bank_rules& rules, anomaly_report& report);
/// Whether a bank can begin with this value.
[[nodiscard]] bool is_start_of_bank(const value& initial);

/// Has generate, which must not return an id twice.
[[nodiscard]] absl::Status check_unique_ids(const part& p, anomaly_report& report);

/// Has append, which returns a position, and read, which takes one: see `log_read`. A read may end
/// before the end of the log, but skips nothing.
[[nodiscard]] absl::Status check_log(const part& p, anomaly_report& report);

/// Returns `error` with the place of the operation, unless it is ok.
[[nodiscard]] absl::Status at_operation(const operation& op, const absl::Status& error);

}  // namespace atomix::checker
