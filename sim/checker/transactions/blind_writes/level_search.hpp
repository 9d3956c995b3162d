// SPDX-License-Identifier: Apache-2.0
/// \file Searches for an order of the writes at each level that may still hold.
#pragma once

#include "sim/checker/history/anomaly.hpp"
#include "sim/checker/transactions/blind_writes/order_search.hpp"

#include <functional>
#include <utility>
#include <vector>

namespace atomix::checker {

class level_search {
 public:
  /// Searches each of `levels` for a number of steps that grows with the history. `blamed` are
  /// the transactions of a cycle that `known` has at a stronger level, if it has one.
  /// Requires: `search_write_order` takes them. No level implies a later one.
  level_search(
      const transaction_history& h,
      const checked_reads& found,
      dependency_graph known,
      const std::vector<isolation>& levels,
      std::vector<txn_number> blamed);

  /// Searches an undecided level again, for as long as `may_go_on` returns true.
  void extend(const isolation& level, const std::function<bool()>& may_go_on);

  /// What the searches of all levels say about this one.
  [[nodiscard]] search_result result_at(const isolation& level) const;
  /// Requires: the level is one of those that were given, and is undecided.
  [[nodiscard]] std::size_t open_choices_at(const isolation& level) const;
  /// Explains the weakest refuted level that `level` implies. Requires: `level` is refuted.
  [[nodiscard]] anomaly explain(const isolation& level) const;

 private:
  using searched_level = std::pair<isolation, order_search_outcome>;

  void search(const isolation& level, const std::function<bool()>& may_go_on);
  void search_around_blamed(const isolation& level);
  [[nodiscard]] step_budget usual_budget(const std::function<bool()>& may_go_on) const;
  [[nodiscard]] const searched_level* weakest_refuted(const isolation& level) const;

  const transaction_history& history_;
  const write_index index_;
  const dependency_graph known_;
  std::vector<txn_number> blamed_;        // by the cycles that stronger levels have
  std::vector<searched_level> searched_;  // in the order of the searches
};

}  // namespace atomix::checker
