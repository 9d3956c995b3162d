// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/testing.hpp"

#include "sim/testing/campaign/campaign.hpp"
#include "sim/testing/campaign/environment.hpp"
#include "sim/testing/campaign/running_test.hpp"
#include "sim/testing/campaign/verdicts.hpp"
#include "sim/testing/cluster/experiment_system.hpp"
#include "sim/testing/cluster/real_run.hpp"
#include "sim/testing/search.hpp"
#include "sim/testing/search/search_loop.hpp"

#include <absl/strings/str_cat.h>

#include <cstdlib>
#include <memory>
#include <stdexcept>
#include <utility>

namespace atomix::testing {
namespace {

options adapted_to(const environment& chosen, options how) {
  how.runs = static_cast<std::size_t>(chosen.runs.value_or(how.runs));
  how.seed = chosen.seed.value_or(how.seed);
  how.jobs = static_cast<std::size_t>(chosen.jobs.value_or(how.jobs));
  if (!chosen.plan.empty()) how.plan_file = chosen.plan;
  if (!chosen.disk.empty()) how.disk = chosen.disk;
  // Run in this process, because a debugger follows only one.
  if (chosen.seed || chosen.repro) how.jobs = 0;
  return how;
}

result carry_out(
    const experiment_maker& what, const options& how, const absl::StatusOr<environment>& chosen) {
  if (!chosen.ok()) {
    campaign none{system_of(what)};
    none.require(chosen.status());
    return none.take();
  }
  if (!chosen->is_real) return simulate(system_of(what), adapted_to(*chosen, how), *chosen);
  return run_for_real(what, adapted_to(*chosen, how), *chosen);
}

// Runs a scenario that the test itself has chosen.
void run_once(campaign& one, const std::optional<sim::scenario>& what) {
  if (what) one.run(*what, absl::StrCat("seed ", what->seed), command_again());
  one.tell_again();
}

// In RC_PARAMS the last value of a key counts.
std::string command_of_plan(const plan& how) {
  if (!how.rapidcheck_seed()) return command_again();
  const char* const given = std::getenv("RC_PARAMS");
  const std::string others = given == nullptr ? "" : absl::StrCat(given, " ");
  return command_again("RC_PARAMS", absl::StrCat(others, "seed=", *how.rapidcheck_seed()));
}

}  // namespace

result check(const experiment_maker& what, const options& how) {
  return carry_out(what, how, read_environment());
}

search_result search(
    const experiment_maker& what, const options& how, const search_options& limits) {
  const auto chosen = read_environment();
  if (!chosen.ok() || chosen->repro) return {{}, check(what, how), {}};
  options adapted = how;
  adapted.jobs = static_cast<std::size_t>(chosen->jobs.value_or(how.jobs));
  search_options adapted_limits = limits;
  if (!chosen->report.empty()) adapted_limits.report = chosen->report;
  return run_search(system_of(what), adapted, adapted_limits);
}

result torture(const experiment_maker& what, const options& how) {
  auto chosen = read_environment();
  if (chosen.ok()) chosen->is_real = true;
  return carry_out(what, how, chosen);
}

result run(const experiment_maker& what, const options& how) {
  campaign one{system_of(what)};
  run_once(one, one.draw(how));
  one.judge_seeds(extent::part);
  return one.take();
}

result run(const experiment_maker& what, const plan& how) {
  campaign one{system_of(what)};
  if (one.is_over()) return one.take();
  one.run(how.what(), absl::StrCat("a plan with seed ", how.what().seed), command_of_plan(how));
  if (!one.is_over()) {
    one.judge_scenario();
    result r = one.take();
    if (r.found && how.rapidcheck_seed())
      r.found->remedy += " RC_PRE(!r.is_unknown()) lets RapidCheck draw another plan.";
    return r;
  }
  one.keep_repro();
  // Each smaller plan that fails replaces the report of the one before.
  one.write_report(read_environment().value_or(environment{}).report, false);
  return one.take();
}

result replay(const experiment_maker& what, std::string_view repro) {
  campaign one{system_of(what)};
  run_once(one, one.read(repro));
  one.judge_scenario();
  return one.take();
}

plan draw_plan(const experiment_maker& what, const options& how) {
  campaign one{system_of(what)};
  auto drawn = one.draw(how);
  if (!drawn && !how.plan_file.empty()) throw std::invalid_argument(one.take().text());
  return plan{std::make_shared<const sim::scenario>(std::move(drawn).value_or(sim::scenario{}))};
}

}  // namespace atomix::testing
