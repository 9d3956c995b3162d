// SPDX-License-Identifier: Apache-2.0
/// \file What the guests of a run share, through all their lives. A guest is an unmodified program.
///
/// Faults and calls begin when all guests are ready. The run ends when all have settled.
#pragma once

#include "sim/world/nodes/node_disk.hpp"
#include "sim/world/nodes/node_places.hpp"
#include "sim/world/nodes/planned_call.hpp"
#include "sim/world/nodes/process_parts.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <typeindex>
#include <vector>

namespace atomix::sim {

/// The failures of these checks are the same for all seeds, so they are not shrunk.
inline constexpr const char* guest_start_check = "guests start";
inline constexpr const char* guest_tracing_check = "guests can be traced";

enum class guest_phase : std::uint8_t { starting, ready, has_called, settled };

class guest_stage {
 public:
  explicit guest_stage(std::span<const user_node> nodes)
      : nodes_(nodes.begin(), nodes.end()), calls_(nodes.size()) {
    for (const user_node& each : nodes)
      phases_.push_back(each.is_guest ? guest_phase::starting : guest_phase::settled);
  }

  [[nodiscard]] const std::vector<user_node>& nodes() const { return nodes_; }
  /// A node never goes back to an earlier phase.
  void reach(std::size_t node, guest_phase phase) {
    phases_[node] = std::max(phases_[node], phase);
  }
  [[nodiscard]] guest_phase phase_of(std::size_t node) const { return phases_[node]; }
  [[nodiscard]] bool have_all_reached(guest_phase phase) const {
    return std::ranges::all_of(phases_, [phase](guest_phase each) { return each >= phase; });
  }

  void begin(std::span<const planned_call> calls) {
    for (const planned_call& each : calls)
      if (each.program == planned_call::of_node) calls_[each.client].push_back(each);
  }
  /// From now on, the places of the node are followed.
  node_places& follow(std::size_t node, const place_setup& setup) {
    return places_.try_emplace(node, setup, node, nodes_[node]).first->second;
  }
  /// Returns null unless the places of the node are followed.
  [[nodiscard]] node_places* places_of(std::size_t node) {
    const auto found = places_.find(node);
    return found == places_.end() ? nullptr : &found->second;
  }
  [[nodiscard]] place_notes& notes() { return notes_; }
  /// The calls that the node has not taken yet, by time.
  [[nodiscard]] std::deque<planned_call>& calls_of(std::size_t node) { return calls_[node]; }
  void end_faults(sim_time now) { calm_since_ = now; }
  [[nodiscard]] std::optional<sim_time> calm_since() const { return calm_since_; }

  /// Returns the run's one object of that type.
  template <class State>
  [[nodiscard]] State& shared() {
    std::shared_ptr<void>& found = shared_[typeid(State)];
    if (found == nullptr) found = std::make_shared<State>();
    return *static_cast<State*>(found.get());
  }

 private:
  std::vector<user_node> nodes_;
  std::vector<guest_phase> phases_;
  std::vector<std::deque<planned_call>> calls_;
  place_notes notes_;
  std::map<std::size_t, node_places> places_;
  std::optional<sim_time> calm_since_;
  std::map<std::type_index, std::shared_ptr<void>> shared_;
};

/// What a guest needs of its run, beyond its `context`.
struct guest_link {
  process_parts parts;
  const process_program& program;
  guest_stage& stage;
  node_disk& disk;
  process_id process;
  std::size_t node = 0;  ///< its position in `guest_stage::nodes`
};

}  // namespace atomix::sim
