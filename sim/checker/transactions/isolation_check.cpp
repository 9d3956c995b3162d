// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/isolation_check.hpp"

#include "sim/checker/history/cat.hpp"
#include "sim/checker/transactions/blind_writes/level_search.hpp"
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
  explicit isolation_checker(const transaction_history& h) : history_(h), found_(check_reads(h)) {
    dependency_graph known = dependencies_of(h, found_);
    graph_ = cyclic_part(known);
    for (const isolation& level : isolation_levels)
      if (has_weaker_cycle(level) || has_cycle(graph_, level)) cyclic_.push_back(level);
    if (h.kind() == data_kind::lists) return;
    std::vector<isolation> levels;
    std::ranges::copy_if(isolation_levels, std::back_inserter(levels), [this](const auto& level) {
      return needs_search(level);
    });
    if (!levels.empty()) search_.emplace(h, found_, std::move(known), levels);
  }

  void extend_search(const isolation& wanted, const std::function<bool()>& may_go_on) {
    if (search_ && needs_search(wanted)) search_->extend(wanted, may_go_on);
  }

  [[nodiscard]] anomaly_report report_on(const isolation& wanted) const {
    anomaly_report report;
    const bool hides_order = history_.kind() == data_kind::lists && has_unordered_appends();
    report.may_miss = hides_order || is_undecided(wanted);
    report.may_miss_levels =
        hides_order || std::ranges::any_of(isolation_levels, [this](const isolation& level) {
          return is_undecided(level);
        });
    for (const isolation& level : isolation_levels)
      if (wanted.implies(level)) add_anomalies(level, report.anomalies);
    if (search_ && result_of_search(wanted) == search_result::refuted)
      report.anomalies.push_back(search_->explain(wanted));
    if (!report.anomalies.empty()) report.answer = verdict::invalid;
    add_notes(wanted, report.notes);
    if (found_.reads.empty() && report.answer == verdict::valid) {
      report.doubt(
          "No transaction that committed has read a key before it wrote it, so there is nothing to "
          "judge.");
    } else {
      report.strongest = strongest();
    }
    return report;
  }

 private:
  // Whether two transactions have appended to one key what nobody has read.
  [[nodiscard]] bool has_unordered_appends() const {
    std::vector<txn_number> writers(history_.keys().size(), no_number);
    for (version_number v = 0; v < history_.versions().size(); ++v) {
      if (found_.is_read[v] || !is_installed(history_, found_, v)) continue;
      const key_version& unread = history_.versions()[v];
      const txn_number other = std::exchange(writers[unread.key], unread.writer);
      if (other != no_number && other != unread.writer) return true;
    }
    return false;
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
    return has_order(history_, level.order) && std::ranges::count(cyclic_, level) == 0;
  }

  // Below snapshot isolation, any order that follows the edges will do for the blind writes.
  [[nodiscard]] bool needs_search(const isolation& level) const {
    return level.family >= isolation_family::snapshot && fits_graph(level);
  }

  [[nodiscard]] std::optional<search_result> result_of_search(const isolation& level) const {
    if (!search_ || !needs_search(level)) return std::nullopt;
    return search_->result_at(level);
  }

  [[nodiscard]] bool is_undecided(const isolation& level) const {
    return result_of_search(level) == search_result::undecided;
  }

  [[nodiscard]] bool holds(const isolation& level) const {
    return fits_graph(level) && result_of_search(level) != search_result::refuted;
  }

  [[nodiscard]] std::vector<std::string> strongest() const {
    std::vector<std::string> names;
    for (const isolation& level : isolation_levels) {
      const auto is_stronger = [&](const isolation& other) {
        return other != level && other.implies(level) && holds(other);
      };
      if (holds(level) && std::ranges::none_of(isolation_levels, is_stronger))
        names.push_back(level.name());
    }
    return names;
  }

  // A cycle through processes or real time is shown only if the history has no plainer one.
  void add_anomalies(const isolation& level, std::vector<anomaly>& all) const {
    const bool is_plain = level.order == order_basis::values;
    const auto family = static_cast<std::size_t>(level.family);
    if (is_plain && family < found_.by_family.size())
      std::ranges::copy(found_.by_family.at(family).anomalies, std::back_inserter(all));
    if (std::ranges::count(cyclic_, level) == 0 || (!is_plain && has_weaker_cycle(level))) return;
    anomaly cycle =
        explain_cycle(history_, short_cycle(graph_, level, history_.transactions().size()));
    if (std::ranges::count(all, cycle.name, &anomaly::name) == 0) all.push_back(std::move(cycle));
  }

  void add_notes(const isolation& wanted, std::vector<std::string>& notes) const {
    std::size_t writes = 0;
    std::size_t unread = 0;
    for (version_number v = 0; v < history_.versions().size(); ++v) {
      if (!is_installed(history_, found_, v)) continue;
      ++writes;
      if (!found_.is_read[v]) ++unread;
    }
    const auto note = [&notes](std::size_t count, std::size_t of, const char* what) {
      if (count != 0) notes.push_back(cat(count, " of ", of, what));
    };
    if (history_.kind() == data_kind::lists) {
      note(
          unread,
          writes,
          " appends were never read, so their order is unknown. A last read of each key shows it.");
    } else if (search_ && is_undecided(wanted)) {
      notes.push_back(
          cat("The search for an order of the blind writes reached its limit, with ",
              search_->open_choices_at(wanted),
              " choices still open. That can hide anomalies. Allow it more with --time-limit."));
    }
    const auto& all = history_.transactions();
    if (wanted.order == order_basis::real_time) {
      note(
          static_cast<std::size_t>(std::ranges::count(all, false, &transaction::has_call)),
          all.size(),
          " transactions have no :invoke, and so no place in real time.");
    } else if (wanted.order == order_basis::process) {
      note(
          static_cast<std::size_t>(std::ranges::count(all, no_number, &transaction::session)),
          all.size(),
          " transactions have no :process, and so no place in a session.");
    }
  }

  const transaction_history& history_;
  const checked_reads found_;
  dependency_graph graph_;              // only the edges that are on cycles
  std::vector<isolation> cyclic_;       // the levels whose graph has a cycle
  std::optional<level_search> search_;  // for registers, if a level needs it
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
