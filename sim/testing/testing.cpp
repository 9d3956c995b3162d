// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/testing.hpp"

#include "sim/testing/campaign/campaign.hpp"
#include "sim/testing/campaign/environment.hpp"
#include "sim/testing/campaign/running_test.hpp"
#include "sim/testing/campaign/verdicts.hpp"
#include "sim/testing/real_run.hpp"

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

void run_file(campaign& one, const options& how, const environment& chosen) {
  one.write_trace(chosen);
  const auto what = one.read(*chosen.repro);
  if (!what) return;
  const std::string disk = what->cluster.disks == sim::disk_model::ext4 ? "ext4" : "posix";
  if (!chosen.disk.empty() && chosen.disk != disk) {
    return one.require(
        absl::InvalidArgumentError(
            "The file of ATOMIX_REPLAY is a run on the disk " + disk + ", but ATOMIX_DISK is "
            + chosen.disk + ". Unset one of them."));
  }
  const std::string path = path_from_start(chosen.replay);
  const std::string command = command_again("ATOMIX_REPLAY", path);
  one.run(*what, absl::StrCat(path, ", seed ", what->seed), command);
  if (chosen.insists_on_repro) one.shrink_failure(how, command);
  one.judge_scenario();
}

void run_chosen_seed(campaign& one, options how, const environment& chosen) {
  one.write_trace(chosen);
  how.runs = 1;
  one.run_seeds(how, chosen, false);
  one.judge_seeds(extent::part);
}

result carry_out(
    const experiment_maker& what, const options& how, const absl::StatusOr<environment>& chosen) {
  if (!chosen.ok()) {
    campaign none{what};
    none.require(chosen.status());
    return none.take();
  }
  if (!chosen->is_real) return simulate(what, adapted_to(*chosen, how), *chosen);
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

result simulate(const experiment_maker& what, const options& how, environment chosen) {
  isolation where{how.jobs};
  if (chosen.hang_ms) where.hang_limit = std::chrono::milliseconds{*chosen.hang_ms};
  campaign all{what, where};
  const bool ignores_file =
      chosen.repro && !chosen.insists_on_repro && all.is_for_another(*chosen.repro);
  if (ignores_file) chosen.repro.reset();
  if (chosen.repro) {
    run_file(all, how, chosen);
  } else if (chosen.seed) {
    run_chosen_seed(all, how, chosen);
  } else {
    all.run_seeds(how, chosen, true);
    all.judge_seeds(chosen.part.count == 1 ? extent::campaign : extent::part);
  }
  all.tell_again(chosen);
  if (chosen.repro || chosen.seed || all.is_over())
    all.write_report(chosen.report, chosen.seed.has_value());
  result all_runs = all.take();
  if (ignores_file)
    all_runs.sums.warnings.insert("ATOMIX_REPLAY is for another experiment, so seeds were played");
  return all_runs;
}

result check(const experiment_maker& what, const options& how) {
  return carry_out(what, how, read_environment());
}

result torture(const experiment_maker& what, const options& how) {
  auto chosen = read_environment();
  if (chosen.ok()) chosen->is_real = true;
  return carry_out(what, how, chosen);
}

result run(const experiment_maker& what, const options& how) {
  campaign one{what};
  run_once(one, one.draw(how));
  one.judge_seeds(extent::part);
  return one.take();
}

result run(const experiment_maker& what, const plan& how) {
  campaign one{what};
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
  campaign one{what};
  run_once(one, one.read(repro));
  one.judge_scenario();
  return one.take();
}

plan draw_plan(const experiment_maker& what, const options& how) {
  campaign one{what};
  auto drawn = one.draw(how);
  if (!drawn && !how.plan_file.empty()) throw std::invalid_argument(one.take().text());
  return plan{std::make_shared<const sim::scenario>(std::move(drawn).value_or(sim::scenario{}))};
}

}  // namespace atomix::testing
