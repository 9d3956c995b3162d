// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/atlas.hpp"

#include <cstddef>

namespace atomix::testing {

void atlas::add(
    const std::string& role, const sim::program_place& at, const sim::place_sighting& seen) {
  // Output may hold random words, and file names too. Instructions are limited by their files.
  constexpr std::size_t texts_max = 5'000;
  const bool is_instruction = at.kind == sim::place_kind::instruction;
  if (is_instruction && seen.traits == 0) return;
  std::map<sim::program_place, known_place>& places = by_role_[role];
  std::vector<const known_place*>& in_order = in_order_[{role, at.kind}];
  if (!is_instruction && in_order.size() == texts_max && !places.contains(at)) return;
  const auto [found, is_new] = places.try_emplace(at);
  known_place& place = found->second;
  if (is_new) {
    place = {&found->first, 0, seen.cause};
    in_order.push_back(&place);
    ++known_;
  }
  if (!seen.cause) place.cause.reset();
  place.traits |= seen.traits;
  place.hits += seen.hits;
}

void atlas::learn(const sim::scenario& what, const sim::place_notes& notes) {
  for (const auto& [role, places] : notes.seen) {
    for (const auto& [at, seen] : places)
      add(role, at, seen);
  }
  known_place* last_hold = nullptr;
  for (const sim::fired_fault& each : notes.fired) {
    const sim::placed_fault& f = what.placed.at(each.position);
    auto& places = by_role_[what.nodes[f.node].role];
    const auto found = places.find(f.at);
    if (found == places.end()) continue;
    hit_ += found->second.fired++ == 0 ? 1U : 0U;
    if (f.effect == sim::placed_effect::hold) last_hold = &found->second;
  }
  if (notes.has_spun && last_hold != nullptr) last_hold->makes_others_spin = true;
}

std::span<const known_place* const> atlas::places_of(
    const std::string& role, sim::place_kind kind) const {
  const auto found = in_order_.find({role, kind});
  if (found == in_order_.end()) return {};
  return found->second;
}

const known_place* atlas::find(const std::string& role, const sim::program_place& at) const {
  const auto places = by_role_.find(role);
  if (places == by_role_.end()) return nullptr;
  const auto found = places->second.find(at);
  return found == places->second.end() ? nullptr : &found->second;
}

}  // namespace atomix::testing
