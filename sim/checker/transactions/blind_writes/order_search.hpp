// SPDX-License-Identifier: Apache-2.0
/// \file Decides whether blind writes, or appends that nobody read, have an order that a level of
/// isolation allows. That is NP-complete (Papadimitriou 1979; Biswas and Enea 2019).
///
/// The search keeps one order of all transactions that follows the edges, and begins with that of
/// the history. Where a read does not fit that order, it chooses an order for two writers, and adds
/// the edges that follow. If one side of a choice closes a cycle with proved edges, the other side
/// is proved. Under snapshot isolation, the start and the commit of a transaction are ordered
/// apart.
#pragma once

#include "sim/checker/transactions/blind_writes/choice_solver.hpp"
#include "sim/checker/transactions/blind_writes/write_index.hpp"

#include <cstddef>
#include <set>
#include <vector>

namespace atomix::checker {

/// Orders of writers that close a cycle if they all hold.
using order_conflict = std::vector<writer_order>;

struct order_search_outcome {
  search_result result = search_result::undecided;
  std::vector<order_conflict> conflicts = {};  ///< if refuted: every order has one of these
  std::size_t open_choices = 0;                ///< if undecided: those that are known to matter
};

struct searched_history {
  const transaction_history& history;
  const write_index& index;
  const dependency_graph& known;
};

/// With a `focus`, only the writes of those transactions get an order. Then `refuted` still holds
/// for the whole history, but `solved` does not.
/// Requires: the level is of snapshot isolation or serializability. It forbids no anomaly that
///           `check_reads` finds, and no cycle of `known`.
[[nodiscard]] order_search_outcome search_write_order(
    const searched_history& searched,
    const isolation& level,
    step_budget budget,
    const std::set<txn_number>& focus = {});

}  // namespace atomix::checker
