// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/runner.hpp"

#include "sim/run/divergence.hpp"
#include "sim/testing/campaign/chosen_faults.hpp"
#include "sim/testing/campaign/real_stopwatch.hpp"
#include "sim/testing/campaign/verdicts.hpp"

#include <cstddef>
#include <fstream>
#include <utility>
#include <vector>

namespace atomix::testing {
namespace {

sim::sim_duration simulated(std::chrono::milliseconds time) {
  return static_cast<sim::sim_duration>(time.count()) * sim::millisecond;
}

}  // namespace

runner::runner(tested_system what) : system_(std::move(what)) {
  options_.about = system_.about;
  options_.disks_lie = system_.disks_lie;
  options_.until_event = system_.until_event;
  options_.checkpoints = true;
}

sim::run_options runner::plain_options() const {
  sim::run_options plain = options_;
  plain.trace = nullptr;
  return plain;
}

absl::Status runner::prepare(const options& how) {
  if (absl::Status valid = check_options(how); !valid.ok()) return valid;
  const auto chosen = choose_faults(about(), how, false);
  if (!chosen.ok()) return chosen.status();
  list_of_faults_ = how.faults;
  options_.faults = chosen->kinds;
  options_.plan = chosen->plan;
  options_.steps = chosen->steps;
  options_.time = simulated(how.time);
  options_.longest_fault = simulated(how.longest_fault);
  options_.clock_skew = simulated(how.clock_skew);
  options_.disks = how.disk == "ext4" ? sim::disk_model::ext4 : sim::disk_model::posix;
  options_.nodes = how.nodes;
  options_.clients = how.clients;
  return absl::OkStatus();
}

sim::evidence runner::evidence_of_drawn(const totals& sums) const {
  if (options_.plan) return evidence_of(sums);
  return evidence_of(sums, list_of_faults_, options_.faults, has_plan());
}

sim::scenario runner::draw(std::uint64_t seed, std::set<sim::fault_kind> some) const {
  sim::run_options drawn = plain_options();
  drawn.faults = std::move(some);
  drawn.seed = seed;
  return sim::scenario_of(drawn);
}

absl::Status runner::write_trace(const std::string& path) {
  const auto file = std::make_shared<std::ofstream>(path);
  if (!*file) return absl::InvalidArgumentError("ATOMIX_TRACE: cannot write " + path);
  // Flush each line, because the last ones before a crash matter most.
  options_.trace = [file](const std::string& line) {
    *file << line << std::endl;
  };
  return absl::OkStatus();
}

run_outcome runner::run(const sim::scenario& what, bool calm_end) {
  sim::run_options how = options_;
  how.calm_end = calm_end;
  return outcome_of_run([&] { return sim::run(what, how); });
}

run_outcome runner::run(const sim::scenario& trunk, const sim::branch_point& branch) {
  return outcome_of_run([&] { return sim::run(trunk, options_, branch); });
}

run_outcome runner::outcome_of_run(const std::function<sim::run_report()>& carry_out) {
  *system_.sums = {};
  const real_stopwatch watch;
  last_ = carry_out();
  if (!last_.judged && options_.until_event != 0) last_.doubt = cut_short_by_until;
  run_outcome outcome;
  outcome.seconds = watch.seconds();
  outcome.violations = last_.violations;
  outcome.trace_hash = last_.trace_hash;
  outcome.sums = totals_of(last_, *system_.sums);
  outcome.places = std::move(last_.places);
  if (!last_.ok()) choose_failure(outcome);
  return outcome;
}

// Only the first failure of a run can be that of a guest, and so have a place.
void runner::choose_failure(run_outcome& outcome) const {
  const std::vector<sim::violation>& all = last_.violations;
  std::vector<failure_name> names{name_of_failure(all.front().property, outcome.places)};
  for (std::size_t i = 1; i < all.size(); ++i)
    names.push_back(name_of_failure(all[i].property, {}));
  std::size_t chosen = 0;
  while (accepts_ && chosen < all.size() && accepts_(all[chosen].property, names[chosen]))
    ++chosen;
  outcome.is_accepted = chosen == all.size();
  if (outcome.is_accepted) chosen = 0;
  if (chosen != 0) outcome.places.place_of_failure.clear();
  outcome.found = all[chosen];
  std::erase_if(names, [title = names[chosen].title](const failure_name& each) {
    return each.title == title;
  });
  outcome.others = std::move(names);
}

std::string runner::difference_of(const sim::scenario& what) const {
  const auto parted = sim::find_divergence(what, options_, last_);
  return parted ? parted->words() : std::string{};
}

}  // namespace atomix::testing
