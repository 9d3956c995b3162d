// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/aiming.hpp"

#include "sim/world/engine/world.hpp"
#include "sim/world/plans/fault_rounds.hpp"
#include "sim/world/plans/fault_sizes.hpp"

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
    for (const std::uint64_t hosts : sim::fault_pools{run_.hosts(), false}.clusters_of_guests())
      clusters_.push_back(hosts >> run_.hosts().first_node());
  }

  aimed_run take(const style_gains& gains) && {
    // In the order of `aiming_style`.
    constexpr std::array<void (aimer::*)(), aiming_style_count> aims{
        nullptr,
        &aimer::hold_at_system_calls,
        &aimer::hold_at_instructions,
        &aimer::crash_at_files,
        &aimer::interrupt,
        &aimer::hunt_members};
    const aiming_style style = draw_style(gains);
    if (const auto aim = aims.at(std::to_underlying(style))) (this->*aim)();
    std::ranges::stable_sort(run_.placed, {}, &sim::placed_fault::start);
    sim::shorten_faults(limits_.longest_fault, run_.faults);
    for (sim::placed_fault& f : run_.placed)
      if (limits_.longest_fault != 0) f.length = std::min(f.length, limits_.longest_fault);
    return {std::move(run_), style};
  }

 private:
  aiming_style draw_style(const style_gains& gains) {
    using enum aiming_style;
    std::vector<aiming_style> lots;
    const auto add = [&](aiming_style style, std::uint64_t shares) {
      lots.insert(lots.end(), shares * gains.weight_of(style), style);
    };
    add(ordinary_faults, 1);
    if (knows(place_kind::system_call)) add(holds_at_system_calls, 1);
    if (knows(place_kind::instruction)) add(holds_at_instructions, 3);
    if (knows(place_kind::file_call) && !crashes_.empty()) add(crashes_at_files, 2);
    if (knows(place_kind::line) && crashes_.size() + interruptions_.size() != 0) {
      add(faults_at_lines, 1);
      if (!clusters_.empty()) add(hunt_of_members, 3);
    }
    return one_of(lots);
  }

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
  // Some places cannot be reached again, so only half of the draws prefer one without a fault.
  const sim::program_place& next_of(
      std::span<const known_place* const> places, std::uint64_t known_place::* count) {
    place_list fresh{places.begin(), places.end()};
    std::erase_if(fresh, [](const known_place* each) { return each->fired != 0; });
    return *(!fresh.empty() && rng_.chance(1, 2) ? *one_of(fresh) : rarer_of(places, count)).at;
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

  // A sync that runs beside the output must not end before the power cut.
  void slow_down_syncs(const sim::placed_fault& cut) {
    if (limits_.keeps_faults || !allows({sim::fault_kind::slow_disk})) return;
    sim::fault slow{sim::fault_kind::slow_disk, cut.start, run_.time / 4};
    slow.aim = sim::fault_aim::hosts;
    slow.group = sim::bit_of(run_.hosts().first_node() + cut.node);
    slow.detail = rng_.below(24);
    std::vector<sim::fault>& all = run_.faults.faults;
    all.insert(std::ranges::upper_bound(all, slow.start, {}, &sim::fault::start), slow);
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
      const sim::program_place& at = next_of(places, &known_place::fired);
      const placed_effect effect = follows_output ? placed_effect::power_cut : one_of(crashes_);
      sim::placed_fault f{node, next_start(), at, 0, effect, downtime(), delay_at(at)};
      if (follows_output && rng_.chance(1, 2)) slow_down_syncs(f);
      // Copies on the peers would hide the loss.
      if (follows_output && rng_.chance(1, 2)) f.victims = victims_of(f, spread::all);
      add_with_causes(f);
    }
  }

  // Many lines are only printed after another fault, so most of these runs keep the ordinary ones.
  void interrupt() {
    keep_ordinary_faults(3);
    for (std::uint64_t left = 2U << rng_.below(3); left > 0; --left) {
      const std::size_t node = one_of(targets_);
      const bool crashes = draws_crash();
      const bool is_at_file =
          !crashes && !places_of(node, place_kind::file_call).empty() && rng_.chance(1, 4);
      const auto places = places_of(node, is_at_file ? place_kind::file_call : place_kind::line);
      if (places.empty()) continue;
      sim::placed_fault f{node, next_start(), next_of(places, &known_place::hits)};
      draw_effect(f, crashes);
      f.victims = victims_of(f, draw_spread());
      add_with_causes(f);
    }
  }

  bool draws_crash() { return interruptions_.empty() || (!crashes_.empty() && rng_.chance(1, 3)); }

  void draw_effect(sim::placed_fault& f, bool crashes) {
    f.effect = one_of(crashes ? crashes_ : interruptions_);
    f.length = crashes ? downtime() : 1 + rng_.below(250 * millisecond << rng_.below(5));
    if (rng_.chance(1, 2)) f.delay = rng_.below(millisecond << rng_.below(7));
  }

  // --- Clusters

  // Whom a fault hits, seen from the node at its place.
  enum class spread : std::uint8_t { self, one_peer, all_peers, all };

  spread draw_spread() {
    using enum spread;
    return one_of(std::array{self, self, self, one_peer, one_peer, all_peers, all});
  }

  std::uint64_t victims_of(const sim::placed_fault& f, spread how) {
    const std::uint64_t self = sim::bit_of(f.node);
    const auto own =
        std::ranges::find_if(clusters_, [self](std::uint64_t each) { return (each & self) != 0; });
    if (own == clusters_.end() || how == spread::self) return 0;
    if (how == spread::one_peer) return sim::draw_one_of(rng_, *own & ~self);
    return how == spread::all ? *own : *own & ~self;
  }

  void play_rounds() {
    if (limits_.keeps_faults) return;
    auto rounds = sim::draw_rounds(
        rng_.fork(), {run_.hosts(), false}, {run_.time, 0, 0, limits_.kinds}, !run_.calls.empty());
    if (!rounds) return;
    keep_ordinary_faults(0);
    run_.faults.faults.append_range(rounds->faults);
    std::ranges::stable_sort(run_.faults.faults, {}, &sim::fault::start);
  }

  // One fault waits for a line on all members, several times. If the line tells of a new role, the
  // fault makes the next member take that role, which is then hit in turn.
  void hunt_members() {
    play_rounds();
    const std::vector<sim::host_id> members = sim::hosts_in(one_of(clusters_));
    const auto places = places_of(members.front(), place_kind::line);
    for (std::uint64_t left = places.empty() ? 0 : 1 + rng_.below(2); left > 0; --left) {
      sim::placed_fault f{.at = next_of(places, &known_place::hits)};
      draw_effect(f, draws_crash());
      const spread how = draw_spread();
      for (std::uint64_t times = 2 + rng_.below(3); times > 0; --times)
        add_on_each(members, f, how);
    }
  }

  void add_on_each(const std::vector<sim::host_id>& members, sim::placed_fault f, spread how) {
    f.start = rng_.below(run_.time * 3 / 4);
    for (const std::size_t node : members) {
      f.node = node;
      f.victims = victims_of(f, how);
      run_.placed.push_back(f);
    }
  }

  sim::scenario run_;
  const atlas& known_;
  const aiming_limits& limits_;
  prng rng_;
  std::vector<std::size_t> targets_;
  std::vector<std::uint64_t> clusters_;  // bits: the positions of their nodes
  std::vector<placed_effect> crashes_;
  std::vector<placed_effect> interruptions_;
};

}  // namespace

aimed_run with_aimed_faults(
    sim::scenario drawn,
    const atlas& known,
    const style_gains& gains,
    const aiming_limits& limits) {
  return aimer{std::move(drawn), known, limits}.take(gains);
}

}  // namespace atomix::testing
