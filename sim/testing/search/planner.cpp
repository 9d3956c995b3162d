// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/planner.hpp"

#include "sim/run/scenario/scenario_file.hpp"
#include "sim/testing/search/extension.hpp"

#include "raft/base/crc32c.hpp"

#include <algorithm>
#include <bit>
#include <set>
#include <string>
#include <utility>

namespace atomix::testing {
namespace {

// Surveys are slow, so only the runs 1, 4, 16 and so on are such.
bool is_survey(std::uint64_t run) {
  return std::has_single_bit(run + 1) && std::countr_zero(run + 1) % 2 == 0;
}

std::string file_of(const sim::scenario& what, const runner& runs) {
  return sim::to_json({what, {}, {}, {}}, runs.about());
}

// Each setting that decides which faults a run may have also changes some of the drawn runs.
std::uint32_t hash_of_drawing(const runner& runs) {
  constexpr std::uint64_t samples = 8;
  std::uint32_t hash = 0;
  for (const sim::fault_kind each : runs.kinds())
    hash = crc32c(to_string(each), hash);
  hash = crc32c(std::to_string(runs.longest_fault()), hash);
  for (std::uint64_t seed = 1; seed <= samples; ++seed)
    hash = crc32c(file_of(runs.draw(seed), runs), hash);
  return hash;
}

stored_places of_present_roles(stored_places places, const sim::system_description& about) {
  std::erase_if(places, [&about](const auto& each) {
    return !std::ranges::contains(about.nodes, each.first.first, &sim::user_node::role);
  });
  return places;
}

}  // namespace

planner::planner(const runner& runs, search_memory earlier)
    : runs_(runs),
      drawing_(hash_of_drawing(runs)),
      atlas_(of_present_roles(std::move(earlier.places), runs.about())),
      corpus_(earlier.drawing == drawing_ ? std::move(earlier.kept) : corpus{}) {}

search_memory planner::memory() const {
  // A broken build, or a search that was ended early, says nothing about the places.
  constexpr std::uint64_t passed_runs_min = 16;
  return {atlas_.to_store(passed_runs_ >= passed_runs_min), corpus_, drawing_};
}

planned_run planner::plan(std::uint64_t run, std::uint64_t seed) {
  prng rng{seed};
  const bool avoids_restarts = restarts_.should_avoid(rng);
  const std::set<sim::fault_kind>& kinds =
      avoids_restarts ? restarts_.cheap_kinds() : runs_.kinds();
  auto [what, style] = with_aimed_faults(
      runs_.draw(seed, kinds), atlas_, gains_, {kinds, runs_.has_plan(), runs_.longest_fault()});
  if (is_survey(run)) return {std::move(what), sim::place_learning::survey, style, avoids_restarts};
  lane& turn = lanes_.at(run % lanes_.size());
  if (turn.runs_left == 0) {
    const bool extends = &turn == &lanes_.back();
    turn.family = extends ? family_of_kept_run(run, rng) : nullptr;
    if (turn.family == nullptr) turn.family = family_of_start(run, what);
    turn.runs_left = turn.family == nullptr ? 1 : turn.family->size;
  }
  --turn.runs_left;
  if (turn.family != nullptr) what = extended(turn.family->beginning, what);
  return {std::move(what), sim::place_learning::events, style, avoids_restarts, turn.family};
}

void planner::end_family(const run_family* family) {
  for (lane& each : lanes_)
    if (each.family.get() == family) each.runs_left = 0;
}

bool planner::continues(const run_family& family) const {
  return std::ranges::any_of(lanes_, [&family](const lane& each) {
    return each.family.get() == &family && each.runs_left != 0;
  });
}

// A family has one network, one set of the kernel's choices, and one first leader. So it is only as
// large as it must be to make its beginning cheap, and small at the start of a search.
std::uint64_t planner::size_of_family(std::uint64_t run, std::uint64_t shared_cost) const {
  constexpr std::uint64_t size_max = 32;
  if (passed_runs_ == 0 || runs_.about().has_cluster) return 1;
  const std::uint64_t usual = cost_ / passed_runs_;
  const std::uint64_t rest = std::max(usual - std::min(usual, shared_cost), usual / 32) + 1;
  return std::clamp<std::uint64_t>(std::min(16 * shared_cost / rest, run), 1, size_max);
}

// Very short runs are meant to test the first start, and a crash in it needs a start of its own.
std::shared_ptr<const run_family> planner::family_of_start(
    std::uint64_t run, const sim::scenario& first) const {
  constexpr std::uint64_t size_min = 4;
  const std::uint64_t size =
      size_of_family(run, cost_until_ready_ / std::max<std::uint64_t>(passed_runs_, 1));
  if (size < size_min || first.time <= sim::second
      || std::ranges::any_of(first.faults.faults, &sim::fault::in_first_start))
    return nullptr;
  return std::make_shared<run_family>(run_family{{first, 0}, size});
}

// The steps of a plan belong together, so its runs are not cut.
std::shared_ptr<const run_family> planner::family_of_kept_run(std::uint64_t run, prng rng) {
  if (runs_.has_plan() || runs_.about().has_cluster) return nullptr;
  const kept_run* const kept = corpus_.pick(rng);
  if (kept == nullptr) return nullptr;
  std::optional<run_beginning> beginning = read(*kept);
  if (!beginning) {
    corpus_.drop(kept->features.front());
    return nullptr;
  }
  // These families are half as large, so that more of the kept runs get a turn.
  return std::make_shared<run_family>(run_family{
      *std::move(beginning), size_of_family(run, kept->cost / 2), kept->features.front()});
}

// After a new build, a hold at an old offset could put a breakpoint into an instruction.
std::optional<run_beginning> planner::read(const kept_run& kept) const {
  auto file = sim::parse_repro(kept.scenario, runs_.about());
  if (!file.ok() || kept.length >= file->what.time) return std::nullopt;
  const sim::scenario& what = file->what;
  const auto is_stale = [&](const sim::placed_fault& f) {
    return f.at.kind == sim::place_kind::instruction
           && atlas_.find(what.nodes[f.node].role, f.at) == nullptr;
  };
  if (std::ranges::any_of(what.placed, is_stale)) return std::nullopt;
  return run_beginning{what, kept.length};
}

void planner::learn(const planned_run& run, const sim::place_notes& notes, bool has_passed) {
  atlas_.learn(run.what, notes);
  // After a new build, a kept run may go another way. And one that leads to a failure would find it
  // again and again.
  const auto kept_for = run.family == nullptr ? std::nullopt : run.family->kept_for;
  const bool is_spent = kept_for && (!has_passed || !notes.features.contains(*kept_for));
  if (is_spent) corpus_.drop(*kept_for);
  if (is_spent || notes.ready.cost == 0) end_family(run.family.get());
  if (!kept_for && notes.ready.cost != 0)
    restarts_.add(run.avoids_restarts, notes.cost - notes.ready.cost);
  if (!has_passed) return;
  const bool is_new = corpus_.learn(notes, [&](sim::sim_duration length) {
    return file_of(beginning_of(run.what, notes, length), runs_);
  });
  if (!kept_for) gains_.add(run.style, is_new, notes.cost - notes.ready.cost);
  ++passed_runs_;
  cost_ += notes.cost;
  cost_until_ready_ += notes.ready.cost;
}

}  // namespace atomix::testing
