// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/atlas.hpp"

#include <cstddef>
#include <utility>

namespace atomix::testing {

atlas::atlas(const stored_places& earlier) {
  for (auto [key, facts] : earlier) {
    ++facts.idle_searches;
    if (key.second.kind == sim::place_kind::instruction) {
      unconfirmed_.emplace(key, facts);
    } else {
      add_new(key.first, key.second, facts);
    }
  }
}

stored_places atlas::to_store(bool has_looked) const {
  constexpr std::uint64_t idle_searches_max = 5;
  stored_places all = unconfirmed_;
  for (const auto& [role, places] : by_role_) {
    for (const auto& [at, facts] : places)
      if (at.kind != sim::place_kind::instruction || facts.fired != 0) all[{role, at}] = facts;
  }
  for (auto& [key, facts] : all)
    if (!has_looked && facts.idle_searches != 0) --facts.idle_searches;
  std::erase_if(
      all, [](const auto& each) { return each.second.idle_searches >= idle_searches_max; });
  return all;
}

known_place& atlas::add_new(
    const std::string& role, const sim::program_place& at, known_place facts) {
  auto& [key, place] = *by_role_[role].emplace(at, std::move(facts)).first;
  place.at = &key;
  in_order_[{role, at.kind}].push_back(&place);
  ++known_;
  hit_ += place.fired == 0 ? 0 : 1;
  return place;
}

void atlas::add(
    const std::string& role, const sim::program_place& at, const sim::place_sighting& seen) {
  // Output may hold random words, and file names too. Instructions are limited by their files.
  constexpr std::size_t texts_max = 5'000;
  const bool is_instruction = at.kind == sim::place_kind::instruction;
  if (is_instruction && seen.traits == 0) return;
  std::map<sim::program_place, known_place>& places = by_role_[role];
  const auto found = places.find(at);
  const bool is_new = found == places.end();
  if (is_new && !is_instruction && places_of(role, at.kind).size() >= texts_max) return;
  const auto first_facts = [&] {
    const auto earlier = unconfirmed_.extract({role, at});
    return earlier ? earlier.mapped() : known_place{.cause = seen.cause};
  };
  known_place& place = is_new ? add_new(role, at, first_facts()) : found->second;
  if (!seen.cause) place.cause.reset();
  place.traits |= seen.traits;
  place.hits += seen.hits;
  place.idle_searches = 0;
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
