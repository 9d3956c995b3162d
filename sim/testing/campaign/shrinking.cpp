// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/shrinking.hpp"

#include "sim/run/interruption.hpp"
#include "sim/run/shrink.hpp"
#include "sim/testing/accidents/progress_watch.hpp"
#include "sim/testing/campaign/place_shrinking.hpp"
#include "sim/testing/campaign/real_stopwatch.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace atomix::testing {
namespace {

// Returns a shorter hang limit for shrinking. The full one, for each of a hundred endless loops,
// would take too long.
std::chrono::milliseconds limit_of_tries(const failure& failed, const isolation& where) {
  constexpr std::chrono::milliseconds shortest{50};
  if (failed.outcome.found.property != hang_check) return where.hang_limit;
  return std::min(where.hang_limit, std::max(shortest, where.hang_limit / 25));
}

}  // namespace

// One step of a guest may take its whole `cpu_limit`, and has a check of its own.
std::chrono::milliseconds hang_limit_of(
    const isolation& where, const sim::system_description& about) {
  return std::max<std::chrono::milliseconds>(
      where.hang_limit, std::chrono::minutes{about.has_guests ? 5 : 0});
}

bool dies_again(runner& runs, const failure& failed, const isolation& where) {
  const auto again = try_in_child(
      [&] { return runs.run(failed.what); }, limit_of_tries(failed, where), failed.outcome);
  return again.found.property == failed.outcome.found.property;
}

std::optional<bool> happens_on_ext4(runner& runs, const failure& failed, const isolation& where) {
  constexpr std::uint64_t outcomes = 40;
  const auto run_one = [&](const sim::scenario& what) {
    if (where.jobs == 0) return runs.run(what);
    return try_in_child([&] { return runs.run(what); }, limit_of_tries(failed, where));
  };
  if (failed.what.settings->disks == sim::disk_model::ext4) return std::nullopt;
  // A run that dies leaves no counts.
  const auto cuts_power = [](const sim::fault& f) {
    const sim::fault_kind effect = sim::facts_of(f.kind).effect;
    return effect == sim::fault_kind::power_loss || effect == sim::fault_kind::blackout
           || effect == sim::fault_kind::struck;
  };
  if (std::ranges::none_of(failed.what.faults.faults, cuts_power)) return std::nullopt;
  if (!failed.outcome.died_in_step && run_one(failed.what).sums.crashes == 0) return std::nullopt;
  sim::scenario other = failed.what;
  other.settings->disks = sim::disk_model::ext4;
  for (other.settings->disk_noise = 0; other.settings->disk_noise < outcomes;
       ++other.settings->disk_noise) {
    if (run_one(other).found.property == failed.outcome.found.property) return true;
    if (sim::is_interrupted()) return std::nullopt;
  }
  return false;
}

failure shrink(
    runner& runs,
    const failure& failed,
    const options& how,
    const isolation& where,
    const std::function<bool()>& is_interrupted) {
  std::string size = failed.what.size_text();
  std::size_t tries = 0;
  const real_stopwatch watch;
  const auto time = how.shrink_time.count() == 0 && runs.about().has_guests
                        ? std::chrono::minutes{1}
                        : how.shrink_time;
  const auto has_used = [&](std::chrono::milliseconds allowed) {
    return (time.count() != 0 && watch.elapsed() > allowed) || sim::is_interrupted()
           || (is_interrupted && is_interrupted());
  };
  const auto count_try = [&] {
    ++tries;
    constexpr char line[] = "shrinking seed %d: run %d of at most %d, %s";
    progress_watch::note(absl::StrFormat(line, failed.what.seed, tries, how.shrink_runs, size));
  };
  runs.follow_places(sim::place_learning::nothing, false);
  const auto run_places = [&](const sim::scenario& what) -> std::optional<run_outcome> {
    if (has_used(time / 2) || tries >= how.shrink_runs) return std::nullopt;
    count_try();
    if (where.jobs == 0) return runs.run(what);
    return try_in_child([&] { return runs.run(what); }, limit_of_tries(failed, where));
  };
  const failure placed = failed.what.placed.empty() ? failed : shrink_places(failed, run_places);
  size = placed.what.size_text();

  sim::shrink_limits limits;
  limits.tries_max = how.shrink_runs - tries;
  limits.out_of_time = std::bind_front(has_used, time);
  limits.progress = [&size](const sim::scenario& less, std::size_t) {
    size = less.size_text();
  };
  // Another failure may end the run first. The history is still checked, but only with `calm_end`.
  const sim::violation& wanted = failed.outcome.found;
  const bool follows_other = wanted.happened && !failed.outcome.others.empty();
  limits.run_candidate = [&](const sim::scenario& what, sim::run_options settings) {
    count_try();
    settings.calm_end = settings.calm_end || follows_other;
    if (where.jobs == 0) {
      std::vector<sim::violation> found = sim::run(what, settings).violations;
      const auto own = std::ranges::find(found, wanted.property, &sim::violation::property);
      if (follows_other) found.erase(found.begin(), own);
      return found;
    }
    const run_outcome tried = try_in_child(
        [&] { return runs.run(what, settings.calm_end); }, limit_of_tries(failed, where));
    return tried.fails_like(failed.outcome) ? std::vector{tried.found}
                                            : std::vector<sim::violation>{};
  };
  sim::shrunk small = sim::shrink(placed.what, placed.outcome.found, runs.plain_options(), limits);
  failure smallest{std::move(small.smallest), {}};
  smallest.outcome.found = std::move(small.found);
  if (!failed.outcome.died_in_step) return smallest;
  // Confirm with the full limit, so that a step that is only slow does not count as an endless
  // loop.
  smallest.outcome = try_in_child([&] { return runs.run(smallest.what); }, where.hang_limit);
  return smallest.outcome.found.property == failed.outcome.found.property ? smallest : failed;
}

}  // namespace atomix::testing
