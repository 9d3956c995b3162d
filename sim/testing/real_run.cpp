// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/real_run.hpp"

#include "sim/real/forking_launcher.hpp"
#include "sim/real/torture_run.hpp"
#include "sim/report/check_names.hpp"
#include "sim/testing/repro_file.hpp"
#include "sim/testing/running_test.hpp"
#include "sim/testing/user_subject.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::testing {
namespace {

absl::Status prepare(sim::real::torture_options& real, const experiment& what, const options& how) {
  if (!what.mistake().empty()) return absl::InvalidArgumentError(what.mistake());
  if (what.has_upgrade())
    return absl::InvalidArgumentError("only the simulator can play an upgrade");
  if (absl::Status valid = check_options(how); !valid.ok()) return valid;
  real.seed = how.seed;
  real.time = how.time;
  real.members = how.nodes == 0 ? 3 : how.nodes;
  real.clients = how.clients == 0 ? 3 : how.clients;
  real.name = file_name_of(real.about->programs.front()) + "-real";
  real.command = command_again("ATOMIX_SEED", absl::StrCat(how.seed));
  if (how.plan_file.empty()) return real.choose_faults(how.faults);
  const auto plan = sim::fitted_plan::fit(
      sim::read_plan(how.plan_file), {how.nodes, how.clients, 0, true, real.about->has_processes});
  if (plan.ok()) real.follow(*plan);
  return plan.status();
}

}  // namespace

finding finding_of(const sim::violation& v) {
  const std::string claim{sim::first_name_of(v.property)};
  return {claim, v.sentence, v.where, std::chrono::nanoseconds{v.moment()}, v.property};
}

absl::Status check_options(const options& how) {
  if (how.nodes > 9 || how.clients > 9) {
    return absl::InvalidArgumentError(
        "from 1 to 9 nodes and clients can run, or 0 to draw how many");
  }
  if (how.time < std::chrono::milliseconds{100})
    return absl::InvalidArgumentError("a run takes 100 ms at least");
  return absl::OkStatus();
}

result run_for_real(const experiment_maker& what, const options& how, const environment& chosen) {
  const auto sums = std::make_shared<tally>();
  sim::real::torture_options real;
  real.about = topic_of(what, sums);
  real.report = chosen.report;
  result r;
  r.is_real = true;
  r.seed = how.seed;
  if (const absl::Status ready = prepare(real, what(), how); !ready.ok()) {
    r.found = finding{"options", std::string{ready.message()}, "the experiment"};
    return r;
  }
  real.launcher = std::make_shared<sim::real::forking_launcher>(*real.about);
  const sim::real::torture_report report = sim::real::torture(real);
  r.runs = 1;
  r.sums = *sums;
  r.sums.simulated = std::chrono::nanoseconds{report.duration};
  for (const auto& [kind, count] : report.fired)
    r.sums.faults[std::string{sim::to_string(kind)}] = count;
  if (!report.doubts.empty())
    r.found = finding{inconclusive_claim, report.doubts.front(), "the experiment"};
  if (!report.violations.empty()) r.found = finding_of(report.violations.front());
  r.report = report.page;
  r.again = "the same faults again, with other timing:\n  " + real.command + "\n";
  if (!report.kept_in.empty()) r.again += "logs and data: " + report.kept_in + "\n";
  return r;
}

}  // namespace atomix::testing
