// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/cluster/totals_text.hpp"

#include "sim/service/run/cluster_counts.hpp"
#include "sim/testing/campaign/verdicts.hpp"
#include "sim/world/plans/fault_list.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>

#include "tools/sim/cluster/run_text.hpp"

namespace atomix::tools {
namespace {

long peak_megabytes() {
  long most = 0;
  for (const int whose : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
    rusage used{};
    getrusage(whose, &used);
    most = std::max(most, used.ru_maxrss / 1024);
  }
  return most;
}

std::uint64_t count_of(const testing::named_counts& counts, const std::string& name) {
  return counts.contains(name) ? counts.at(name) : 0;
}

testing::named_counts table_of(const testing::totals& all, const char* name) {
  return all.tables.contains(name) ? all.tables.at(name) : testing::named_counts{};
}

std::map<sim::fault_kind, std::uint64_t> by_kind(const testing::named_counts& named) {
  std::map<sim::fault_kind, std::uint64_t> kinds;
  for (const sim::fault_kind kind : sim::known_fault_kinds())
    if (const std::uint64_t count = count_of(named, sim::facts_of(kind).name)) kinds[kind] = count;
  return kinds;
}

std::string list_of_seeds(const std::vector<std::uint64_t>& first, std::uint64_t count) {
  return absl::StrJoin(first, ", ") + (first.size() < count ? " and more\n" : "\n");
}

std::string show_bad_runs(const testing::totals& all) {
  std::string text;
  if (!all.failed_seeds.empty())
    text = "  failed seeds " + list_of_seeds(all.failed_seeds, all.found);
  if (all.inconclusive == 0) return text;
  return absl::StrCat(text, "  unknown      ", all.inconclusive, " of ", all.runs)
         + " runs had too few successful calls, or a step that hit nobody\n               seeds "
         + list_of_seeds(all.inconclusive_seeds, all.inconclusive);
}

}  // namespace

sim::evidence evidence_of(
    const testing::totals& all, const sim::run_options& options, const std::string& list) {
  if (options.plan) return testing::evidence_of(all);
  return testing::evidence_of(all, list, options.faults, false);
}

std::vector<std::size_t> missing_probes(const testing::totals& all) {
  std::vector<std::size_t> never;
  for (std::size_t i = 0; i < probes; ++i)
    if (all.count_in(sim::probed_table, probe_name(i)) == 0) never.push_back(i);
  return never;
}

std::string show_absent_faults(const std::string& list, const testing::totals& all) {
  const auto named = sim::parse_fault_kinds(list);
  if (!named.ok() || absl::StartsWith(list, "all")) return {};
  std::vector<std::string> absent;
  for (const sim::fault_kind kind : *named) {
    const std::string& name = sim::facts_of(kind).name;
    if (count_of(all.fired, name) == 0) absent.push_back(name);
  }
  if (absent.empty()) return {};
  const std::string sentence = "these faults never happened: " + absl::StrJoin(absent, ", ")
                               + ". They may need more replicas, time or seeds";
  return show_warnings({&sentence, 1});
}

std::string table_of_probes(const testing::totals& all) {
  std::string text = absl::StrFormat("%8s %10s  %s\n", "RUNS", "TIMES", "WHAT");
  for (std::size_t i = 0; i < probes; ++i) {
    const std::string name = probe_name(i);
    text += absl::StrFormat(
        "%8d %10d  ",
        all.count_in(sim::probed_runs_table, name),
        all.count_in(sim::probed_table, name));
    text += name + ": " + probe_description(i) + "\n";
  }
  return text;
}

std::vector<std::string> missing_checks(const testing::totals& all) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < sim::conditional_checks; ++i) {
    std::string name = sim::check_name(i);
    if (all.count_in(sim::checked_runs_table, name) == 0) names.push_back(std::move(name));
  }
  return names;
}

std::string show_checks(const testing::totals& all) {
  std::vector<std::string> counts;
  for (std::size_t i = 0; i < sim::conditional_checks; ++i) {
    const std::string name = sim::check_name(i);
    const std::uint64_t runs = all.count_in(sim::checked_runs_table, name);
    if (runs != 0) counts.push_back(absl::StrCat(name, " ", runs));
  }
  std::string never = absl::StrJoin(missing_checks(all), ", ");
  if (!never.empty()) never.insert(0, "; never: ");
  return "  checked runs " + (counts.empty() ? "none" : absl::StrJoin(counts, ", ")) + never + "\n";
}

std::string table_of_checks(const testing::totals& all) {
  std::string text = absl::StrFormat("%8s %10s %8s  %s\n", "RUNS", "CHECKED", "EXEMPT", "WHAT");
  for (std::size_t i = 0; i < sim::conditional_checks; ++i) {
    const std::string name = sim::check_name(i);
    absl::StrAppendFormat(
        &text,
        "%8d %10d %8d  %s: %s\n",
        all.count_in(sim::checked_runs_table, name),
        all.count_in(sim::checked_table, name),
        all.count_in(sim::exempt_table, name),
        name,
        sim::check_description(i));
  }
  return text;
}

std::string show_totals(const testing::totals& all, double seconds, std::vector<double> speeds) {
  std::ranges::sort(speeds);
  const auto speed_at = [&](double share) {
    if (speeds.empty()) return 0.0;
    return speeds[static_cast<std::size_t>(share * static_cast<double>(speeds.size() - 1))];
  };
  const auto never = missing_probes(all);
  std::string reached = absl::StrCat(probes - never.size(), " of ", probes);
  for (const std::size_t i : never)
    absl::StrAppend(&reached, i == never.front() ? "; never: " : ", ", probe_name(i));
  const double simulated = std::chrono::duration<double>{all.simulated}.count();
  const double wall = seconds + static_cast<double>(all.wall_ms) / 1e3;
  const std::span idle{all.idle_steps.data(), std::min<std::size_t>(all.idle_steps.size(), 3)};
  return absl::StrFormat(
             "%d seeds, %d with violations; %.0f simulated seconds in %.1f s "
             "(%.0f times as fast, %.1f runs a second)\n"
             "  one run      %.0f times as fast in the median, %.0f in the slowest tenth; "
             "%.0f calls a simulated second; peak memory %d MB\n"
             "  clients      %d calls: %d done, %d refused, %d unknown\n"
             "  cluster      %d elections, %d crashes and stops, %d replicas lost\n"
             "  focus        %s\n"
             "  faults       %s\n"
             "  fault points %s\n"
             "  probes       %s\n",
             all.runs,
             all.found,
             simulated,
             wall,
             simulated / wall,
             static_cast<double>(all.runs) / wall,
             speed_at(0.5),
             speed_at(0.1),
             simulated > 0 ? static_cast<double>(all.calls) / simulated : 0.0,
             peak_megabytes(),
             all.calls,
             all.acknowledged,
             all.failed,
             all.unknown,
             all.elections,
             all.restarts,
             all.count_in(sim::totals_table, "lost"),
             show_counts(table_of(all, sim::focus_table)),
             show_faults(by_kind(all.fired), by_kind(all.mattered)),
             show_counts(table_of(all, sim::points_table)),
             reached)
         + show_transactions(
             all.count_in(sim::totals_table, "transactions"),
             all.count_in(sim::totals_table, "port_transactions"))
         + show_warnings(idle) + show_bad_runs(all);
}

}  // namespace atomix::tools
