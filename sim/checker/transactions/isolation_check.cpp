// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/isolation_check.hpp"

#include "sim/checker/history/cat.hpp"
#include "sim/checker/transactions/blind_writes/level_search.hpp"
#include "sim/checker/transactions/blind_writes/refutation_text.hpp"
#include "sim/checker/transactions/cycle_text.hpp"
#include "sim/checker/transactions/cycles.hpp"
#include "sim/checker/transactions/dependencies.hpp"
#include "sim/checker/transactions/version_order.hpp"

#include <algorithm>
#include <optional>

namespace atomix::checker {
namespace {

bool has_order(const transaction_history& h, order_basis order) {
  if (order == order_basis::real_time)
    return std::ranges::any_of(h.transactions(), &transaction::has_real_time);
  return order == order_basis::values || !h.processes().empty();
}

absl::Status lack_of_order(const isolation& level) {
  const bool needs_calls = level.order == order_basis::real_time;
  return absl::InvalidArgumentError(
      cat(level.name(),
          " needs the order of ",
          needs_calls ? "real time, and no transaction that committed has an :invoke"
                      : "processes, and no event has a :process",
          ". Record that, or check for ",
          isolation{level.family, order_basis::values}.name(),
          "."));
}

class isolation_checker {
 public:
  explicit isolation_checker(const transaction_history& h)
      : history_(h), found_(check_reads(h)), has_open_order_(has_open_order()) {
    dependency_graph known = dependencies_of(h, found_);
    graph_ = cyclic_part(known);
    for (const isolation& level : isolation_levels)
      if (has_weaker_cycle(level) || has_cycle(graph_, level)) cyclic_.push_back(level);
    std::vector<isolation> levels;
    std::ranges::copy_if(isolation_levels, std::back_inserter(levels), [this](const auto& level) {
      return needs_search(level);
    });
    if (!levels.empty()) search_.emplace(h, found_, std::move(known), levels, on_weakest_cycles());
  }

  void extend_search(const isolation& wanted, const std::function<bool()>& may_go_on) {
    if (search_ && needs_search(wanted)) search_->extend(wanted, may_go_on);
  }

  [[nodiscard]] anomaly_report report_on(const isolation& wanted) const {
    anomaly_report report;
    for (const isolation& level : isolation_levels)
      if (wanted.implies(level)) add_anomalies(level, report.anomalies);
    if (search_ && result_of_search(wanted) == search_result::refuted)
      report.anomalies.push_back(search_->explain(wanted));
    if (!report.anomalies.empty()) report.answer = verdict::invalid;
    note_unread_appends(report.notes);
    add_doubts(wanted, report);
    if (found_.reads.empty() && report.answer != verdict::invalid) {
      report.doubt(
          "No transaction that committed has read a key before it wrote it, so there is nothing to "
          "judge.");
    } else {
      report.strongest = strongest();
    }
    return report;
  }

 private:
  // Whether the history may leave the order of some writes open. For lists, two transactions must
  // have appended to one key what nobody has read.
  [[nodiscard]] bool has_open_order() const {
    if (history_.kind() == data_kind::registers) return true;
    std::vector<txn_number> writers(history_.keys().size(), no_number);
    for (version_number v = 0; v < history_.versions().size(); ++v) {
      if (!has_open_place(history_, found_, v)) continue;
      const key_version& unread = history_.versions()[v];
      const txn_number other = std::exchange(writers[unread.key], unread.writer);
      if (other != no_number && other != unread.writer) return true;
    }
    return false;
  }

  [[nodiscard]] std::vector<txn_number> on_weakest_cycles() const {
    std::vector<txn_number> blamed;
    for (const isolation& level : cyclic_) {
      if (has_weaker_cycle(level)) continue;
      for (const dependency& edge : short_cycle(graph_, level, history_.transactions().size()))
        blamed.push_back(edge.from);
    }
    return blamed;
  }

  [[nodiscard]] bool has_weaker_cycle(const isolation& level) const {
    return std::ranges::any_of(
        cyclic_, [&](const isolation& c) { return c != level && level.implies(c); });
  }

  // Whether the level forbids nothing that the history shows by itself.
  [[nodiscard]] bool fits_graph(const isolation& level) const {
    for (std::size_t i = 0; i < found_.by_family.size(); ++i) {
      if (i <= static_cast<std::size_t>(level.family) && !found_.by_family.at(i).anomalies.empty())
        return false;
    }
    return has_order(history_, level.order) && !std::ranges::contains(cyclic_, level);
  }

  // Below snapshot isolation, any order that follows the edges will do for the blind writes. For
  // unread appends, so does a serial order: no read can contradict it.
  [[nodiscard]] bool needs_search(const isolation& level) const {
    if (!has_open_order_ || level.family < isolation_family::snapshot || !fits_graph(level))
      return false;
    return history_.kind() == data_kind::registers
           || !fits_graph({isolation_family::serial, level.order});
  }

  // Counts the transactions that took effect, but have no place in this order.
  [[nodiscard]] std::size_t count_outside(order_basis order) const {
    if (order == order_basis::values) return 0;
    std::size_t count = 0;
    for (txn_number t = 0; t < history_.transactions().size(); ++t) {
      const transaction& one = history_.transactions()[t];
      const bool has_place =
          order == order_basis::process ? one.session != no_number : one.has_call;
      if (found_.took_effect[t] && !has_place) ++count;
    }
    return count;
  }

  [[nodiscard]] std::optional<search_result> result_of_search(const isolation& level) const {
    if (!search_ || !needs_search(level)) return std::nullopt;
    return search_->result_at(level);
  }

  [[nodiscard]] bool is_undecided(const isolation& level) const {
    return result_of_search(level) == search_result::undecided;
  }

  [[nodiscard]] bool holds(const isolation& level) const {
    return fits_graph(level)
           && result_of_search(level).value_or(search_result::solved) == search_result::solved
           && count_outside(level.order) == 0;
  }

  [[nodiscard]] std::vector<std::string> strongest() const {
    std::vector<isolation> proved;
    std::ranges::copy_if(isolation_levels, std::back_inserter(proved), [this](const auto& level) {
      return holds(level);
    });
    std::vector<std::string> names;
    for (const isolation& level : proved) {
      const auto is_stronger = [&level](const isolation& other) {
        return other != level && other.implies(level);
      };
      if (std::ranges::none_of(proved, is_stronger)) names.push_back(level.name());
    }
    return names;
  }

  // A cycle through processes or real time is shown only if the history has no plainer one.
  void add_anomalies(const isolation& level, std::vector<anomaly>& all) const {
    const bool is_plain = level.order == order_basis::values;
    const auto family = static_cast<std::size_t>(level.family);
    if (is_plain && family < found_.by_family.size())
      std::ranges::copy(found_.by_family.at(family).anomalies, std::back_inserter(all));
    if (!std::ranges::contains(cyclic_, level) || (!is_plain && has_weaker_cycle(level))) return;
    anomaly cycle =
        explain_cycle(history_, short_cycle(graph_, level, history_.transactions().size()));
    if (!std::ranges::contains(all, cycle.name, &anomaly::name)) all.push_back(std::move(cycle));
  }

  void note_unread_appends(std::vector<std::string>& notes) const {
    if (history_.kind() != data_kind::lists) return;
    std::size_t appends = 0;
    std::size_t unread = 0;
    for (version_number v = 0; v < history_.versions().size(); ++v) {
      if (!is_installed(history_, found_, v)) continue;
      ++appends;
      if (!found_.is_read[v]) ++unread;
    }
    if (unread == 0) return;
    notes.push_back(cat(
        unread,
        " of ",
        appends,
        " appends were never read. Only a last read of each key shows whether they were kept."));
  }

  void add_doubts(const isolation& wanted, anomaly_report& report) const {
    if (search_ && is_undecided(wanted)) {
      report.doubt(
          cat("The search for an order of the ",
              name_of_open_writes(history_),
              " reached its limit, with ",
              search_->open_choices_at(wanted),
              " choices still open. Record the transactions in the order of time, or allow the "
              "search more with --time-limit."));
    }
    if (const std::size_t outside = count_outside(wanted.order); outside != 0) {
      report.doubt(
          cat(outside,
              " of ",
              history_.transactions().size(),
              wanted.order == order_basis::process
                  ? " transactions have no :process, and so no place in a session."
                  : " transactions have no :invoke, and so no place in real time.",
              " Record that, or check for ",
              isolation{wanted.family, order_basis::values}.name(),
              "."));
    }
  }

  const transaction_history& history_;
  const checked_reads found_;
  const bool has_open_order_;
  dependency_graph graph_;              // only the edges that are on cycles
  std::vector<isolation> cyclic_;       // the levels whose graph has a cycle
  std::optional<level_search> search_;  // if a level needs it
};

}  // namespace

absl::StatusOr<anomaly_report> check_isolation(
    const transaction_history& h, const isolation& level, const std::function<bool()>& may_go_on) {
  anomaly_report report;
  if (std::ranges::none_of(h.transactions(), &transaction::has_committed)) {
    report.doubt("No operation succeeded, so there is nothing to judge.");
  } else if (!has_order(h, level.order)) {
    return lack_of_order(level);
  } else {
    isolation_checker checker{h};
    checker.extend_search(level, may_go_on);
    report = checker.report_on(level);
  }
  report.operations = h.transactions().size();
  return report;
}

}  // namespace atomix::checker
