// SPDX-License-Identifier: Apache-2.0
/// \file What a search has learnt about the places in the programs of each role.
#pragma once

#include "sim/run/scenario/scenario.hpp"
#include "sim/world/nodes/place_notes.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace atomix::testing {

struct known_place {
  const sim::program_place* at = nullptr;
  std::uint8_t traits = 0;  ///< see `sim::instruction_traits`
  /// The crash in whose recovery it was reached. Absent once a run has reached it otherwise.
  std::optional<sim::crash_at_place> cause = {};
  std::uint64_t hits = 0;
  std::uint64_t fired = 0;          ///< faults at this place
  bool makes_others_spin = false;   ///< a hold here has wasted a run
  std::uint64_t idle_searches = 0;  ///< the last searches, with this one, that have not reached it
};

/// A place that one search hands to the next, by role.
using stored_places = std::map<std::pair<std::string, sim::program_place>, known_place>;

class atlas {
 public:
  atlas() = default;
  /// An instruction may have moved in a new build, so it counts only once a run has reached it.
  explicit atlas(const stored_places& earlier);
  atlas(atlas&&) = default;
  atlas& operator=(atlas&&) = default;
  ~atlas() = default;

  /// Leaves out what several searches have not reached, and instructions without a fault. This
  /// search counts among those only if it `has_looked`.
  [[nodiscard]] stored_places to_store(bool has_looked) const;

  /// Adds what a run has noted.
  void learn(const sim::scenario& what, const sim::place_notes& notes);

  /// In the order in which they were learnt.
  [[nodiscard]] std::span<const known_place* const> places_of(
      const std::string& role, sim::place_kind kind) const;
  /// Returns null for a place that no run has noted.
  [[nodiscard]] const known_place* find(
      const std::string& role, const sim::program_place& at) const;

  [[nodiscard]] std::uint64_t known_count() const { return known_; }
  [[nodiscard]] std::uint64_t hit_count() const { return hit_; }

 private:
  known_place& add_new(const std::string& role, const sim::program_place& at, known_place facts);
  void add(const std::string& role, const sim::program_place& at, const sim::place_sighting& seen);

  std::map<std::string, std::map<sim::program_place, known_place>> by_role_;
  std::map<std::pair<std::string, sim::place_kind>, std::vector<const known_place*>> in_order_;
  stored_places unconfirmed_;
  std::uint64_t known_ = 0;
  std::uint64_t hit_ = 0;
};

}  // namespace atomix::testing
