// SPDX-License-Identifier: Apache-2.0
/// \file Chooses the runs of a search from what earlier runs have shown.
///
/// Runs come in *families*, which share their beginning: the start of the guests, or a kept run.
/// The costlier that beginning, the larger the family. Several families take turns, so that jobs
/// need not wait for one beginning. No choice depends on real time, or on the number of jobs.
#pragma once

#include "sim/testing/checkpoints/trunk.hpp"
#include "sim/testing/search/aiming.hpp"
#include "sim/testing/search/corpus_file.hpp"
#include "sim/testing/search/restart_costs.hpp"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>

namespace atomix::testing {

struct run_family {
  run_beginning beginning;
  std::uint64_t size = 1;
  std::optional<sim::feature> kept_for = {};  ///< identifies its run in the corpus
};

struct planned_run {
  sim::scenario what;
  sim::place_learning learning = sim::place_learning::nothing;
  aiming_style style = aiming_style::ordinary_faults;
  bool avoids_restarts = false;
  std::shared_ptr<const run_family> family = nullptr;  ///< null if it shares nothing
};

class planner {
 public:
  /// `runs` is prepared, and outlives this.
  planner(const runner& runs, search_memory earlier);

  /// Call it once for each run, in order. `run` counts from 0.
  [[nodiscard]] planned_run plan(std::uint64_t run, std::uint64_t seed);
  /// Call it for the runs in their order. Only a run that `has_passed` may be extended.
  void learn(const planned_run& run, const sim::place_notes& notes, bool has_passed);

  /// Whether runs that are not planned yet will belong to this family.
  [[nodiscard]] bool continues(const run_family& family) const;
  [[nodiscard]] const atlas& places() const { return atlas_; }
  [[nodiscard]] std::uint64_t kept_count() const { return corpus_.runs().size(); }
  /// Its counts of seeds are 0.
  [[nodiscard]] search_memory memory() const;

 private:
  struct lane {
    std::shared_ptr<const run_family> family;
    std::uint64_t runs_left = 0;
  };

  [[nodiscard]] std::shared_ptr<const run_family> family_of_start(
      std::uint64_t run, const sim::scenario& first) const;
  [[nodiscard]] std::shared_ptr<const run_family> family_of_kept_run(std::uint64_t run, prng rng);
  void end_family(const run_family* family);
  [[nodiscard]] std::optional<run_beginning> read(const kept_run& kept) const;
  [[nodiscard]] std::uint64_t size_of_family(std::uint64_t run, std::uint64_t shared_cost) const;

  const runner& runs_;
  const std::uint32_t drawing_;
  atlas atlas_;
  corpus corpus_;
  style_gains gains_;
  restart_costs restarts_{runs_};
  std::array<lane, 4> lanes_;
  // Sums over the runs that have passed.
  std::uint64_t passed_runs_ = 0;
  std::uint64_t cost_ = 0;
  std::uint64_t cost_until_ready_ = 0;
};

}  // namespace atomix::testing
