// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/aiming.hpp"

#include "sim/world/engine/world.hpp"

#include "raft/base/prng.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::testing {
namespace {

using sim::millisecond;
using sim::place_kind;
using sim::placed_effect;
using place_list = std::vector<const known_place*>;

// Output must leave the node before its power is cut.
sim::sim_duration delay_at(const sim::program_place& at) {
  return at.kind == place_kind::unsynced_output ? millisecond / 10 : 0;
}

class aimer {
 public:
  aimer(sim::scenario drawn, const atlas& known, const aiming_limits& limits)
      : run_(std::move(drawn)),
        known_(known),
        limits_(limits),
        rng_(sim::world{run_.seed}.rng_for("search")) {
    using enum sim::fault_kind;
    if (allows({killed, struck})) crashes_.push_back(placed_effect::kill);
    if (allows({power_loss, blackout, struck})) crashes_.push_back(placed_effect::power_cut);
    if (allows({paused})) interruptions_.push_back(placed_effect::pause);
    if (std::ranges::any_of(limits.kinds, sim::has_trait<sim::kind_facts::partitions>))
      interruptions_.push_back(placed_effect::isolation);
    for (std::size_t node = 0; node < run_.nodes.size(); ++node)
      if (run_.nodes[node].is_guest && run_.nodes[node].has_faults) targets_.push_back(node);
  }

  sim::scenario take() && {
    // Of eight runs, one keeps only its ordinary faults.
    std::vector<void (aimer::*)()> styles{nullptr};
    if (knows(place_kind::system_call)) styles.push_back(&aimer::hold_at_system_calls);
    if (knows(place_kind::instruction))
      styles.insert(styles.end(), 3, &aimer::hold_at_instructions);
    if (knows(place_kind::file_call) && !crashes_.empty())
      styles.insert(styles.end(), 2, &aimer::crash_at_files);
    if (knows(place_kind::line) && crashes_.size() + interruptions_.size() != 0)
      styles.push_back(&aimer::interrupt);
    if (const auto style = one_of(styles)) (this->*style)();
    std::ranges::stable_sort(run_.placed, {}, &sim::placed_fault::start);
    return std::move(run_);
  }

 private:
  [[nodiscard]] bool allows(std::initializer_list<sim::fault_kind> kinds) const {
    return std::ranges::any_of(
        kinds, [this](sim::fault_kind each) { return limits_.kinds.contains(each); });
  }
  [[nodiscard]] std::span<const known_place* const> places_of(
      std::size_t node, place_kind kind) const {
    return known_.places_of(run_.nodes[node].role, kind);
  }
  [[nodiscard]] bool knows(place_kind kind) const {
    return std::ranges::any_of(
        targets_, [&](std::size_t node) { return !places_of(node, kind).empty(); });
  }
  template <class List>
  typename List::value_type one_of(const List& all) {
    return all[rng_.below(all.size())];
  }
  // Of two places, the one with the lower count.
  const known_place& rarer_of(
      std::span<const known_place* const> places, std::uint64_t known_place::* count) {
    const known_place& first = *one_of(places);
    const known_place& second = *one_of(places);
    return second.*count < first.*count ? second : first;
  }
  void keep_ordinary_faults(std::uint64_t in_quarters) {
    if (rng_.chance(in_quarters, 4) || limits_.keeps_faults) return;
    std::erase_if(run_.faults.faults, [](const sim::fault& f) { return !sim::is_of_role(f.kind); });
  }

  // --- Holds

  // As many holds as would fill the run. Each waits until its place comes, so rare code gets its
  // share.
  void add_holds(std::size_t node, const place_list& places, std::uint64_t skipping_eighths) {
    constexpr std::uint64_t holds_max = 400;
    const sim::sim_duration mean = 4 * millisecond << 2 * rng_.below(4);
    const std::uint64_t count =
        places.empty() ? 0 : std::clamp<std::uint64_t>(run_.time / mean, 1, holds_max);
    for (std::uint64_t i = 0; i < count; ++i) {
      const known_place& place = rarer_of(places, &known_place::fired);
      sim::placed_fault hold{node, rng_.below(run_.time), *place.at};
      if (rng_.chance(skipping_eighths, 8)) hold.skip = rng_.below(2U << rng_.below(6));
      hold.length = 1 + rng_.below(2 * mean);
      if (!place.makes_others_spin) run_.placed.push_back(std::move(hold));
    }
  }

  void hold_at_system_calls() {
    keep_ordinary_faults(2);
    for (const std::size_t node : targets_) {
      const auto places = places_of(node, place_kind::system_call);
      add_holds(node, {places.begin(), places.end()}, 4);
    }
  }

  // The C library has more places than a small program, so half of the runs take only one file.
  place_list in_one_file(const place_list& places) {
    std::map<std::string_view, place_list> by_file;
    for (const known_place* each : places)
      by_file[each->at->text].push_back(each);
    const auto position = static_cast<std::ptrdiff_t>(rng_.below(by_file.size()));
    return std::next(by_file.begin(), position)->second;
  }

  void hold_at_instructions() {
    using traits = sim::instruction_traits;
    constexpr std::array classes{
        traits::is_atomic, traits::accesses_shared_mapping, traits::calls, traits::accesses_memory};
    keep_ordinary_faults(2);
    for (const std::size_t node : targets_) {
      const auto all = places_of(node, place_kind::instruction);
      if (all.empty()) continue;
      const std::uint8_t wanted = one_of(classes);
      place_list places;
      std::ranges::copy_if(all, std::back_inserter(places), [wanted](const known_place* each) {
        return (each->traits & wanted) != 0;
      });
      if (places.empty()) places.assign(all.begin(), all.end());
      if (rng_.chance(1, 2)) places = in_one_file(places);
      // All mutexes share a few atomic instructions, so the first hit is seldom the right one.
      add_holds(node, places, wanted == traits::is_atomic ? 7 : 2);
    }
  }

  // --- Crashes and interruptions

  // Adds the fault, and the crashes through whose recoveries its place is reached.
  void add_with_causes(const sim::placed_fault& last) {
    constexpr std::size_t chain_max = 4;
    std::vector<sim::placed_fault> chain{last};
    while (chain.size() < chain_max) {
      const known_place* const place = known_.find(run_.nodes[last.node].role, chain.back().at);
      if (place == nullptr || !place->cause
          || !std::ranges::contains(crashes_, place->cause->effect))
        break;
      const auto& [at, effect] = *place->cause;
      chain.push_back({last.node, last.start, at, 0, effect, downtime(), delay_at(at)});
    }
    run_.placed.insert(run_.placed.end(), chain.rbegin(), chain.rend());
  }

  sim::sim_duration downtime() { return 1 + rng_.below(200 * millisecond); }

  // Half of the faults wait from the same moment as the one before, so that they follow it closely.
  sim::sim_time next_start() {
    if (!run_.placed.empty() && rng_.chance(1, 2)) return run_.placed.back().start;
    return rng_.below(run_.time * 3 / 4);
  }

  void crash_at_files() {
    keep_ordinary_faults(1);
    const bool cuts_power = crashes_.back() == placed_effect::power_cut;
    for (std::uint64_t left = 2U << rng_.below(3); left > 0; --left) {
      const std::size_t node = one_of(targets_);
      const bool follows_output =
          cuts_power && !places_of(node, place_kind::unsynced_output).empty() && rng_.chance(1, 3);
      const auto places =
          places_of(node, follows_output ? place_kind::unsynced_output : place_kind::file_call);
      if (places.empty()) continue;
      const sim::program_place& at = *rarer_of(places, &known_place::fired).at;
      const placed_effect effect = follows_output ? placed_effect::power_cut : one_of(crashes_);
      add_with_causes({node, next_start(), at, 0, effect, downtime(), delay_at(at)});
    }
  }

  // Many lines are only printed after another fault, so most of these runs keep the ordinary ones.
  void interrupt() {
    keep_ordinary_faults(3);
    for (std::uint64_t left = 2U << rng_.below(3); left > 0; --left) {
      const std::size_t node = one_of(targets_);
      const bool crashes = interruptions_.empty() || (!crashes_.empty() && rng_.chance(1, 3));
      const bool is_at_file =
          !crashes && !places_of(node, place_kind::file_call).empty() && rng_.chance(1, 4);
      const auto places = places_of(node, is_at_file ? place_kind::file_call : place_kind::line);
      if (places.empty()) continue;
      sim::placed_fault f{node, next_start(), *rarer_of(places, &known_place::hits).at};
      f.effect = one_of(crashes ? crashes_ : interruptions_);
      f.length = crashes ? downtime() : 1 + rng_.below(250 * millisecond << rng_.below(5));
      if (rng_.chance(1, 2)) f.delay = rng_.below(millisecond << rng_.below(7));
      add_with_causes(f);
    }
  }

  sim::scenario run_;
  const atlas& known_;
  const aiming_limits& limits_;
  prng rng_;
  std::vector<std::size_t> targets_;
  std::vector<placed_effect> crashes_;
  std::vector<placed_effect> interruptions_;
};

}  // namespace

sim::scenario with_aimed_faults(
    sim::scenario drawn, const atlas& known, const aiming_limits& limits) {
  return aimer{std::move(drawn), known, limits}.take();
}

}  // namespace atomix::testing
