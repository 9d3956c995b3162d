// SPDX-License-Identifier: Apache-2.0
/// \file The beginnings of runs that have shown something new. Later runs repeat one, and go on
/// with other faults, so that a rare state is not reached only once.
#pragma once

#include "sim/world/nodes/place_notes.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

namespace atomix::testing {

struct kept_run {
  std::string scenario;          ///< as a file, without the faults after `length`
  sim::sim_duration length = 0;  ///< from the moment at which the guests were ready
  std::uint64_t cost = 0;        ///< up to there, with the start of the guests
  /// What it was the first to show. The first of these is the one at its end, and identifies it.
  std::vector<sim::feature> features;
  std::uint64_t uses = 0;
};

class corpus {
 public:
  /// Returns the scenario file of a run's beginning of that length.
  using beginning_writer = std::function<std::string(sim::sim_duration length)>;

  corpus() = default;
  /// `seen` must have the features of `runs`.
  corpus(std::vector<kept_run> runs, std::set<sim::feature> seen);

  /// Keeps the run up to one of its new features. Returns false if it has none.
  bool learn(const sim::place_notes& notes, const beginning_writer& write);
  /// Returns a run that was seldom used, and counts that. Null if there is none.
  [[nodiscard]] const kept_run* pick(prng& rng);
  /// Removes the run whose first feature this is, if it is still there. Its features are new again.
  void drop(sim::feature identity);
  /// Adds what `other` has and this lacks.
  void join(const corpus& other);

  [[nodiscard]] const std::vector<kept_run>& runs() const { return runs_; }
  [[nodiscard]] const std::set<sim::feature>& seen() const { return seen_; }

 private:
  void keep(kept_run run);

  std::vector<kept_run> runs_;  // the oldest first
  std::set<sim::feature> seen_;
};

}  // namespace atomix::testing
