// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/sim_totals.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <nlohmann/json.hpp>
#include <sys/resource.h>

#include <algorithm>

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

template <class Totals, class Visit>
void each_number(Totals& t, Visit visit) {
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
}

counts_by_name by_name(const std::map<sim::fault_kind, std::uint64_t>& kinds) {
  counts_by_name named;
  for (const auto& [kind, count] : kinds)
    named.emplace(sim::to_string(kind), count);
  return named;
}

std::map<sim::fault_kind, std::uint64_t> by_kind(const counts_by_name& named) {
  std::map<sim::fault_kind, std::uint64_t> kinds;
  for (const sim::fault_kind kind : sim::known_fault_kinds()) {
    const auto found = named.find(std::string{sim::to_string(kind)});
    if (found != named.end()) kinds.emplace(kind, found->second);
  }
  return kinds;
}

campaign_totals read_totals(const json& j) {
  campaign_totals t;
  each_number(t, [&](const char* name, std::uint64_t& number) { j.at(name).get_to(number); });
  t.inconclusive = j.value("inconclusive", std::uint64_t{0});
  t.fired = by_kind(j.at("fired").get<counts_by_name>());
  t.mattered = by_kind(j.at("mattered").get<counts_by_name>());
  j.at("points").get_to(t.points);
  t.runs_by_focus = j.value("focus", counts_by_name{});  // earlier releases wrote none
  t.failed_seeds = j.value("failed_seeds", std::vector<std::uint64_t>{});  // nor this field
  t.inconclusive_seeds = j.value("inconclusive_seeds", std::vector<std::uint64_t>{});
  t.probes.restore(j.at("probed_runs").get<counts_by_name>(), j.at("probed").get<counts_by_name>());
  return t;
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
  elections += run.elections;
  restarts += run.restarts;
  lost += run.lost;
  for (const auto& [kind, count] : run.fired) {
    fired[kind] += count;
    faults += count;
  }
  for (const auto& [kind, count] : run.mattered)
    mattered[kind] += count;
  for (const auto& [point, count] : run.points)
    points[point] += count;
  probes.add(run.probed);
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
  return absl::StrCat(
      "  unknown      ",
      inconclusive,
      " of ",
      runs,
      " runs had too few successful calls, or a step that hit nobody\n",
      "               seeds ",
      absl::StrJoin(inconclusive_seeds, ", "),
      inconclusive_seeds.size() < inconclusive ? " and more\n" : "\n");
}

std::string campaign_totals::to_json() const {
  json j;
  each_number(*this, [&](const char* name, std::uint64_t number) { j[name] = number; });
  j["inconclusive"] = inconclusive;
  j["fired"] = by_name(fired);
  j["mattered"] = by_name(mattered);
  j["points"] = points;
  j["focus"] = runs_by_focus;
  j["inconclusive_seeds"] = inconclusive_seeds;
  j["failed_seeds"] = failed_seeds;
  j["probed_runs"] = probes.runs_by_name();
  j["probed"] = probes.times_by_name();
  return j.dump();
}

bool campaign_totals::read_json(std::string_view line) {
  try {
    *this = read_totals(json::parse(line));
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
      show_faults(fired, mattered),
      show_counts(points),
      probes.summary());
}

}  // namespace atomix::tools
