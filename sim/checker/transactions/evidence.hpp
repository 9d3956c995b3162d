// SPDX-License-Identifier: Apache-2.0
/// \file Checks an edge against the steps of the history, before it is shown to a person. It shares
/// no code with the graph.
#pragma once

#include "sim/checker/transactions/dependency.hpp"

#include <optional>

namespace atomix::checker {

/// The transactions that show why the earlier version of an edge precedes the later one.
struct evidence {
  /// Lists: a reader of the earlier version. Registers: a transaction that had it. None: the
  /// edge's own transactions are enough.
  txn_number first = no_number;
  txn_number second = no_number;  ///< registers: it had the later version, after `first`
};

/// Returns nothing if the history does not show this edge. Cost: a pass over the history.
/// Requires: the edge joins two transactions.
[[nodiscard]] std::optional<evidence> evidence_for(
    const transaction_history& h, const dependency& edge);

}  // namespace atomix::checker
