// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/cluster/real_run.hpp"

#include "sim/real/forking_launcher.hpp"
#include "sim/real/torture_run.hpp"
#include "sim/testing/campaign/chosen_faults.hpp"
#include "sim/testing/campaign/outcome.hpp"
#include "sim/testing/campaign/repro_file.hpp"
#include "sim/testing/campaign/running_test.hpp"
#include "sim/testing/campaign/verdicts.hpp"
#include "sim/testing/cluster/experiment_system.hpp"
#include "sim/testing/guest_role.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::testing {
namespace {

void set_sizes(sim::real::torture_options& real, const options& how, const chosen_faults& chosen) {
  const bool has_cluster = real.about->has_cluster;
  real.time = how.time;
  real.members = !has_cluster ? 0 : how.nodes == 0 ? 3 : how.nodes;
  real.clients = !has_cluster ? 0 : how.clients == 0 ? 3 : how.clients;
  if (chosen.plan) return real.follow(chosen.plan);
  if (!chosen.steps) return;
  real.members = chosen.steps->world().servers;
  real.clients = chosen.steps->world().clients;
}

// "all" leaves out the kinds that only the simulator has. One that is named is refused.
absl::Status set_kinds(
    sim::real::torture_options& real,
    const std::string& names,
    const std::set<sim::fault_kind>& chosen) {
  if (absl::Status possible = real.choose_faults(names); !possible.ok()) return possible;
  if (names != "all")
    std::erase_if(real.faults, [&chosen](sim::fault_kind kind) { return !chosen.contains(kind); });
  return absl::OkStatus();
}

absl::Status prepare(sim::real::torture_options& real, const experiment& what, const options& how) {
  if (!what.mistake().empty()) return absl::InvalidArgumentError(what.mistake());
  if (std::ranges::any_of(what.roles(), guest_in, &experiment::named_role::main))
    return absl::InvalidArgumentError("nodes with a command run only in the simulator");
  if (what.has_upgrade())
    return absl::InvalidArgumentError("only the simulator can play an upgrade");
  if (absl::Status valid = check_options(how); !valid.ok()) return valid;
  real.seed = how.seed;
  real.name = file_name_of(real.about->programs.front()) + "-real";
  real.command = command_again("ATOMIX_SEED", absl::StrCat(how.seed));
  const auto chosen = choose_faults(*real.about, how, true);
  if (!chosen.ok()) return chosen.status();
  set_sizes(real, how, *chosen);
  real.steps = chosen->steps;
  return chosen->plan ? absl::OkStatus() : set_kinds(real, how.faults, chosen->kinds);
}

}  // namespace

result run_for_real(const experiment_maker& what, const options& how, const environment& chosen) {
  const auto sums = std::make_shared<tally>();
  sim::real::torture_options real;
  real.about = describe_cluster(what, sums);
  real.report = chosen.report;
  result r;
  r.is_real = true;
  r.seed = how.seed;
  if (const absl::Status ready = prepare(real, what(), how); !ready.ok()) {
    r.found = finding{"options", std::string{ready.message()}, "the experiment"};
    return r;
  }
  real.launcher = std::make_shared<sim::real::forking_launcher>(*real.about, real.hosts());
  const sim::real::torture_report report = sim::real::torture(real);
  r.runs = 1;
  r.sums = *sums;
  r.sums.warnings.insert(report.idle_steps.begin(), report.idle_steps.end());
  r.sums.simulated = std::chrono::nanoseconds{report.duration};
  for (const auto& [kind, count] : report.fired)
    r.sums.faults[std::string{sim::to_string(kind)}] = count;
  for (const sim::fault& planned : real.planned_faults().faults)
    r.sums.planned_faults.emplace(sim::to_string(planned.kind));
  if (!report.violations.empty()) r.found = finding_of(report.violations.front());
  judge(r, report.evidence(), extent::real_run);
  r.report = report.page;
  r.again = "the same faults again, with other timing:\n  " + real.command + "\n";
  if (!report.kept_in.empty()) r.again += "logs and data: " + report.kept_in + "\n";
  return r;
}

}  // namespace atomix::testing
