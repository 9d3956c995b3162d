// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/sim_totals.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <nlohmann/json.hpp>
#include <sys/resource.h>

#include <algorithm>
#include <set>

#include "tools/sim/sim_text.hpp"

namespace atomix::tools {
namespace {

using nlohmann::json;
using counts_by_name = std::map<std::string, std::uint64_t>;

constexpr std::size_t listed_max = 20;  // seeds

long peak_megabytes() {
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  return used.ru_maxrss / 1024;
}

/// The only list of the fields in a progress file. Earlier releases wrote none of `late_fields`.
template <class Totals, class Visit>
void each_field(Totals& t, const Visit& visit) {
  visit("runs", t.runs);
  visit("found", t.found);
  visit("simulated_ms", t.simulated_ms);
  visit("wall_ms", t.wall_ms);
  visit("elections", t.elections);
  visit("restarts", t.restarts);
  visit("lost", t.lost);
  visit("faults", t.faults);
  visit("calls", t.clients.calls);
  visit("done", t.clients.acknowledged);
  visit("refused", t.clients.failed);
  visit("unknown", t.clients.unknown);
  visit("fired", t.fired);
  visit("mattered", t.mattered);
  visit("points", t.points);
  visit("probed_runs", t.probed_runs);
  visit("probed", t.probed);
  visit("focus", t.runs_by_focus);
  visit("failed_seeds", t.failed_seeds);
  visit("inconclusive", t.inconclusive);
  visit("inconclusive_seeds", t.inconclusive_seeds);
  visit("transactions", t.clients.transactions);
  visit("port_transactions", t.clients.port_transactions);
  visit("warnings", t.warnings);
}
const std::set<std::string> late_fields{
    "focus",
    "failed_seeds",
    "inconclusive",
    "inconclusive_seeds",
    "transactions",
    "port_transactions",
    "warnings"};

std::uint64_t count_of(const counts_by_name& counts, const std::string& name) {
  return counts.contains(name) ? counts.at(name) : 0;
}

std::map<sim::fault_kind, std::uint64_t> by_kind(const counts_by_name& named) {
  std::map<sim::fault_kind, std::uint64_t> kinds;
  for (const sim::fault_kind kind : sim::known_fault_kinds())
    if (const std::uint64_t count = count_of(named, sim::facts_of(kind).name)) kinds[kind] = count;
  return kinds;
}

}  // namespace

void campaign_totals::add(const sim::run_report& run, double seconds) {
  ++runs;
  if (run.ok() && !run.doubt.empty() && ++inconclusive <= listed_max)
    inconclusive_seeds.push_back(run.played.seed);
  ++runs_by_focus[std::string{sim::to_string(run.played.focus)}];
  simulated_ms += run.simulated / sim::millisecond;
  speeds.push_back(static_cast<double>(run.simulated) / 1e9 / seconds);
  clients.calls += run.clients.calls;
  clients.acknowledged += run.clients.acknowledged;
  clients.failed += run.clients.failed;
  clients.unknown += run.clients.unknown;
  clients.transactions += run.clients.transactions;
  clients.port_transactions += run.clients.port_transactions;
  if (!run.idle_steps.empty() && warnings.size() < 3)
    warnings.push_back(absl::StrCat("seed ", run.played.seed, ": ", run.idle_steps.front()));
  elections += run.elections;
  restarts += run.restarts;
  lost += run.lost;
  for (const auto& [kind, count] : run.fired) {
    fired[sim::facts_of(kind).name] += count;
    faults += count;
  }
  for (const auto& [kind, count] : run.mattered)
    mattered[sim::facts_of(kind).name] += count;
  for (const auto& [point, count] : run.points)
    points[point] += count;
  for (std::size_t i = 0; i < probes; ++i) {
    probed[probe_name(i)] += run.probed[i];
    probed_runs[probe_name(i)] += run.probed[i] != 0 ? 1U : 0U;
  }
}

std::vector<std::size_t> campaign_totals::missing_probes() const {
  std::vector<std::size_t> never;
  for (std::size_t i = 0; i < probes; ++i)
    if (count_of(probed, probe_name(i)) == 0) never.push_back(i);
  return never;
}

std::string campaign_totals::table_of_probes() const {
  std::string text = absl::StrFormat("%8s %10s  %s\n", "RUNS", "TIMES", "WHAT");
  for (std::size_t i = 0; i < probes; ++i) {
    const std::string name = probe_name(i);
    text += absl::StrFormat("%8d %10d  ", count_of(probed_runs, name), count_of(probed, name));
    text += name + ": " + probe_description(i) + "\n";
  }
  return text;
}

void campaign_totals::add_failure(std::uint64_t seed) {
  if (++found <= listed_max) failed_seeds.push_back(seed);
}

std::string campaign_totals::failures_text() const {
  if (failed_seeds.empty()) return {};
  const char* const more = failed_seeds.size() < found ? " and more" : "";
  return absl::StrCat("  failed seeds ", absl::StrJoin(failed_seeds, ", "), more, "\n");
}

std::string campaign_totals::inconclusive_text() const {
  if (inconclusive == 0) return {};
  const char* const more = inconclusive_seeds.size() < inconclusive ? " and more" : "";
  return absl::StrCat("  unknown      ", inconclusive, " of ", runs)
         + " runs had too few successful calls, or a step that hit nobody\n               seeds "
         + absl::StrJoin(inconclusive_seeds, ", ") + more + "\n";
}

std::string campaign_totals::to_json() const {
  json j;
  each_field(*this, [&j](const char* name, const auto& field) { j[name] = field; });
  return j.dump();
}

bool campaign_totals::read_json(std::string_view line) {
  try {
    campaign_totals read;
    each_field(read, [j = json::parse(line)](const char* name, auto& field) {
      if (j.contains(name) || !late_fields.contains(name)) j.at(name).get_to(field);
    });
    *this = std::move(read);
    return true;
  } catch (const json::exception&) {
    return false;
  }
}

std::string campaign_totals::text(double seconds) const {
  std::vector<double> sorted = speeds;
  std::sort(sorted.begin(), sorted.end());
  const auto speed_at = [&](double share) {
    if (sorted.empty()) return 0.0;
    return sorted[static_cast<std::size_t>(share * static_cast<double>(sorted.size() - 1))];
  };
  const auto never = missing_probes();
  std::string reached = absl::StrCat(probes - never.size(), " of ", probes);
  for (const std::size_t i : never)
    absl::StrAppend(&reached, i == never.front() ? "; never: " : ", ", probe_name(i));
  const double simulated = static_cast<double>(simulated_ms) / 1e3;
  const double wall = seconds + static_cast<double>(wall_ms) / 1e3;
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
             runs,
             found,
             simulated,
             wall,
             simulated / wall,
             static_cast<double>(runs) / wall,
             speed_at(0.5),
             speed_at(0.1),
             simulated > 0 ? static_cast<double>(clients.calls) / simulated : 0.0,
             peak_megabytes(),
             clients.calls,
             clients.acknowledged,
             clients.failed,
             clients.unknown,
             elections,
             restarts,
             lost,
             show_counts(runs_by_focus),
             show_faults(by_kind(fired), by_kind(mattered)),
             show_counts(points),
             reached)
         + show_transactions(clients) + show_warnings(warnings);
}

}  // namespace atomix::tools
