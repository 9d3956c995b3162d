// SPDX-License-Identifier: Apache-2.0
// Chooses what a campaign runs: a file, one seed, or many.
#include "sim/testing/campaign/campaign.hpp"
#include "sim/testing/campaign/running_test.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::testing {
namespace {

void run_file(campaign& one, const options& how, const environment& chosen) {
  one.write_trace(chosen);
  const auto what = one.read(*chosen.repro);
  if (!what) return;
  const std::string disk = what->settings->disks == sim::disk_model::ext4 ? "ext4" : "posix";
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

}  // namespace

result simulate(tested_system what, const options& how, environment chosen) {
  isolation where{how.jobs};
  if (chosen.hang_ms) where.hang_limit = std::chrono::milliseconds{*chosen.hang_ms};
  campaign all{std::move(what), where};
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

}  // namespace atomix::testing
