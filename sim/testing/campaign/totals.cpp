// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/totals.hpp"

#include "sim/world/nodes/guest_stage.hpp"

#include <absl/strings/str_cat.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <iterator>
#include <set>
#include <utility>

namespace atomix::testing {
namespace {

/// The only list of the fields, but for the simulated time. `act` gets the same field of all
/// totals.
template <class Act, class... Totals>
void for_each_sum(Act act, Totals&... all) {
  act("runs", all.runs...);
  act("found", all.found...);
  act("inconclusive", all.inconclusive...);
  act("calls", all.calls...);
  act("done", all.acknowledged...);
  act("refused", all.failed...);
  act("unknown", all.unknown...);
  act("elections", all.elections...);
  act("restarts", all.restarts...);
  act("effective", all.faults...);
  act("sometimes", all.sometimes...);
  act("checked_calls", all.checked_calls...);
  act("objects_without_model", all.objects_without_model...);
  act("doubt", all.doubt...);
  act("aimed_faults", all.aimed_faults...);
  act("fired_aimed_faults", all.fired_aimed_faults...);
  act("warnings_of_test", all.warnings...);
  act("planned_faults", all.planned_faults...);
  act("crashes", all.crashes...);
  act("crashes_in_file_calls", all.crashes_in_file_calls...);
  act("lossy_power_cuts", all.lossy_power_cuts...);
  act("guests", all.guests...);
  act("missing_system_calls", all.missing_system_calls...);
  act("host_files", all.host_files...);
  act("assertions", all.assertions...);
  act("failed_seeds", all.failed_seeds...);
  act("inconclusive_seeds", all.inconclusive_seeds...);
  act("excused_seeds", all.excused_seeds...);
  act("warnings", all.idle_steps...);
  act("wall_ms", all.wall_ms...);
  act("fired", all.fired...);
  act("mattered", all.mattered...);
  act("tables", all.tables...);
}

void add_sum(std::uint64_t& total, std::uint64_t more) {
  total += more;
}
void add_sum(std::string& first, const std::string& later) {
  if (first.empty()) first = later;
}
void add_sum(named_counts& total, const named_counts& more) {
  for (const auto& [name, count] : more)
    total[name] += count;
}
void add_sum(sim::count_tables& total, const sim::count_tables& more) {
  for (const auto& [name, table] : more)
    add_sum(total[name], table);
}
template <class Item>
void add_sum(std::vector<Item>& total, const std::vector<Item>& more) {
  constexpr std::size_t listed_max = 20;
  for (const Item& each : more)
    if (total.size() < listed_max) total.push_back(each);
}
// A warning may name something that each run draws anew, so only a few that begin alike are kept.
// Further lines hold an example, such as a stack, and one example is enough.
void add_sum(std::set<std::string>& total, const std::set<std::string>& more) {
  constexpr std::size_t start_size = 16;
  constexpr std::ptrdiff_t alike_max = 10;
  for (const std::string& text : more) {
    const std::string first_line = text.substr(0, text.find('\n')) + '\n';
    const auto example = total.lower_bound(first_line);
    if (example != total.end() && example->starts_with(first_line)) continue;
    const std::string start = text.substr(0, start_size);
    const auto after_alike = total.lower_bound(start + '\xff');
    const bool has_room = std::distance(total.lower_bound(start), after_alike) < alike_max;
    if (has_room || text.size() < start_size) total.insert(text);
  }
}

named_counts by_name(const std::map<sim::fault_kind, std::uint64_t>& counts) {
  named_counts named;
  for (const auto& [kind, count] : counts)
    if (count != 0) named[sim::facts_of(kind).name] = count;
  return named;
}

}  // namespace

void totals::add(const totals& more) {
  for_each_sum([](const char*, auto& sum, const auto& other) { add_sum(sum, other); }, *this, more);
  simulated += more.simulated;
}

std::uint64_t totals::count_in(const std::string& table, const std::string& name) const {
  const bool is_there = tables.contains(table) && tables.at(table).contains(name);
  return is_there ? tables.at(table).at(name) : 0;
}

totals totals_of(const sim::run_report& run, tally counted) {
  totals one;
  static_cast<tally&>(one) = std::move(counted);
  static_cast<sim::run_counts&>(one) = sim::one_run(!run.ok(), !run.doubt.empty());
  if (one.found != 0) one.failed_seeds = {run.scenario.seed};
  if (one.inconclusive != 0) {
    one.inconclusive_seeds = {run.scenario.seed};
    one.doubt = run.doubt;
  }
  if (one.guests.contains(sim::excused_exits)) one.excused_seeds = {run.scenario.seed};
  one.aimed_faults = run.scenario.placed.size();
  one.fired_aimed_faults = run.places.fired.size();
  if (!run.idle_steps.empty())
    one.idle_steps = {absl::StrCat("seed ", run.scenario.seed, ": ", run.idle_steps.front())};
  one.warnings.insert(run.idle_steps.begin(), run.idle_steps.end());
  one.simulated = std::chrono::nanoseconds{run.simulated};
  one.tables = run.tables;
  one.elections = one.count_in(sim::totals_table, "elections");
  one.restarts = one.count_in(sim::totals_table, "restarts");
  one.calls += one.count_in(sim::totals_table, "calls");
  one.acknowledged += one.count_in(sim::totals_table, "acknowledged");
  one.failed += one.count_in(sim::totals_table, "failed");
  one.unknown += one.count_in(sim::totals_table, "unknown");
  one.crashes = run.crashes.all;
  one.crashes_in_file_calls = run.crashes.in_calls;
  one.lossy_power_cuts = run.crashes.lossy;
  one.fired = by_name(run.fired);
  one.mattered = by_name(run.mattered);
  one.faults = by_name(run.effective);
  for (const sim::fault& planned : run.scenario.faults.faults)
    one.planned_faults.emplace(sim::to_string(planned.kind));
  return one;
}

void to_json(nlohmann::json& j, const totals& all) {
  for_each_sum([&j](const char* name, const auto& field) { j[name] = field; }, all);
  j["simulated_ns"] = all.simulated.count();
}

void from_json(const nlohmann::json& j, totals& all) {
  for_each_sum([&j](const char* name, auto& field) { j.at(name).get_to(field); }, all);
  all.simulated = std::chrono::nanoseconds{j.at("simulated_ns").get<std::int64_t>()};
}

}  // namespace atomix::testing
