// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/corpus.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace atomix::testing {
namespace {

constexpr std::size_t kept_runs_max = 128;
// Output with random words would make each run a new one.
constexpr std::size_t seen_features_max = 500'000;

sim::feature identity_of(const kept_run& run) {
  return run.features.front();
}

}  // namespace

corpus::corpus(std::vector<kept_run> runs, std::set<sim::feature> seen) : seen_(std::move(seen)) {
  for (kept_run& each : runs)
    keep(std::move(each));
}

// Features are hashes, so the first new one is a random one. Those that came later in the run stay
// new, and another run can be kept for them.
bool corpus::learn(const sim::place_notes& notes, const beginning_writer& write) {
  if (seen_.size() >= seen_features_max) return false;
  kept_run run;
  sim::sim_time end = 0;
  for (const auto& [feature, point] : notes.features) {
    if (seen_.contains(feature)) continue;
    if (run.features.empty()) {
      end = point.at;
      run.cost = point.cost;
    }
    if (point.at <= end) run.features.push_back(feature);
  }
  if (run.features.empty()) return false;
  seen_.insert_range(run.features);
  run.length = std::max<sim::sim_duration>(end - notes.ready.at, 1);
  run.scenario = write(run.length);
  keep(std::move(run));
  return true;
}

void corpus::keep(kept_run run) {
  if (runs_.size() == kept_runs_max)
    runs_.erase(std::ranges::max_element(runs_, {}, &kept_run::uses));
  runs_.push_back(std::move(run));
}

// What was found later is rarer, so it wins among equals.
const kept_run* corpus::pick(prng& rng) {
  if (runs_.empty()) return nullptr;
  const std::size_t one = rng.below(runs_.size());
  const std::size_t other = rng.below(runs_.size());
  kept_run& older = runs_[std::min(one, other)];
  kept_run& newer = runs_[std::max(one, other)];
  kept_run& chosen = older.uses < newer.uses ? older : newer;
  ++chosen.uses;
  return &chosen;
}

void corpus::drop(sim::feature identity) {
  const auto found = std::ranges::find(runs_, identity, identity_of);
  if (found == runs_.end()) return;
  for (const sim::feature each : found->features)
    seen_.erase(each);
  runs_.erase(found);
}

void corpus::join(const corpus& other) {
  for (const kept_run& each : other.runs_) {
    const auto same = std::ranges::find(runs_, identity_of(each), identity_of);
    if (same == runs_.end()) {
      keep(each);
    } else {
      same->uses = std::max(same->uses, each.uses);
    }
  }
  for (const sim::feature each : other.seen_)
    if (seen_.size() < seen_features_max) seen_.insert(each);
}

}  // namespace atomix::testing
