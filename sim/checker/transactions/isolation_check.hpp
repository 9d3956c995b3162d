// SPDX-License-Identifier: Apache-2.0
/// \file Decides which levels of isolation a history of transactions has.
/// Source: Kingsbury and Alvaro, Elle, VLDB 2020.
#pragma once

#include "sim/checker/history/anomaly.hpp"
#include "sim/checker/transactions/isolation.hpp"
#include "sim/checker/transactions/transaction_history.hpp"

#include <functional>

namespace atomix::checker {

/// Returns the anomalies that `level` forbids, and the strongest levels that are proved to hold.
/// Errors: invalid_argument – the level needs processes or calls, and the history has none.
/// Cost:   about linear, unless `may_go_on` extends the search for an order of blind writes.
[[nodiscard]] absl::StatusOr<anomaly_report> check_isolation(
    const transaction_history& h, const isolation& level, const std::function<bool()>& may_go_on);

}  // namespace atomix::checker
