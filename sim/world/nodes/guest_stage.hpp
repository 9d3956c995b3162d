// SPDX-License-Identifier: Apache-2.0
/// \file What the guests of a run share, through all their lives. A guest is an unmodified program.
///
/// Setups begin when all guests are ready, and faults and calls when all are set up. After the
/// faults, checks begin when all have recovered. The run ends when all have settled.
#pragma once

#include "sim/world/nodes/node_disk.hpp"
#include "sim/world/nodes/node_places.hpp"
#include "sim/world/nodes/planned_call.hpp"
#include "sim/world/nodes/process_parts.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <typeindex>
#include <utility>
#include <vector>

namespace atomix::sim {

/// The failures of these checks are the same for all seeds, so they are not shrunk.
inline constexpr const char* guest_start_check = "guests start";
/// The key in `guest_totals::counts` of the exits with an error that a fault may explain.
inline constexpr const char* excused_exits = "excused exits";
inline constexpr const char* guest_tracing_check = "guests can be traced";

enum class guest_phase : std::uint8_t { starting, ready, set_up, has_called, recovered, settled };

class guest_stage {
 public:
  /// Starts the action of that name. Returns null, or why the node does not start it.
  using action_starter = std::function<const char*(const std::string&)>;

  explicit guest_stage(std::span<const user_node> nodes)
      : nodes_(nodes.begin(), nodes.end()), calls_(nodes.size()), starters_(nodes.size()) {
    for (const user_node& each : nodes)
      phases_.push_back(each.is_guest ? guest_phase::starting : guest_phase::settled);
  }

  [[nodiscard]] const std::vector<user_node>& nodes() const { return nodes_; }
  /// A node never goes back to an earlier phase. It passes those in which it has nothing to do.
  void reach(std::size_t node, guest_phase phase) {
    if (phase == guest_phase::ready && !nodes_[node].has_setup) phase = guest_phase::set_up;
    if (phase == guest_phase::recovered && !nodes_[node].has_check && nodes_[node].actions.empty())
      phase = guest_phase::settled;
    phases_[node] = std::max(phases_[node], phase);
  }
  [[nodiscard]] guest_phase phase_of(std::size_t node) const { return phases_[node]; }
  [[nodiscard]] bool have_all_arrived(guest_phase phase) const {
    return std::ranges::all_of(phases_, [phase](guest_phase each) { return each >= phase; });
  }
  /// Like `have_all_arrived`, unless the run is held before that phase.
  [[nodiscard]] bool have_all_reached(guest_phase phase) const {
    return (!held_before_ || phase < *held_before_) && have_all_arrived(phase);
  }
  /// The run waits before that phase for something that no single node does.
  void hold_before(std::optional<guest_phase> phase) { held_before_ = phase; }
  [[nodiscard]] bool is_held() const { return held_before_.has_value(); }

  void begin_setups() { have_setups_begun_ = true; }
  /// Setups run one after another, in the order of their nodes.
  [[nodiscard]] bool is_setup_due(std::size_t node) const {
    const auto first = std::ranges::find(phases_, guest_phase::ready);
    return have_setups_begun_ && std::cmp_equal(first - phases_.begin(), node);
  }
  [[nodiscard]] bool is_check_due(std::size_t node) const {
    return phases_[node] == guest_phase::recovered && have_all_reached(guest_phase::recovered);
  }
  /// A guest is within a limit of its role, so the run's own limit does not apply yet.
  void note_wait(sim_time now) { last_progress_ = now; }
  /// One of the node's last calls has succeeded, so it gets more time for the next.
  void note_progress(std::size_t node, sim_time now) { progress_[node] = last_progress_ = now; }
  [[nodiscard]] sim_time progress_of(std::size_t node) const { return progress_[node]; }
  /// When a node last made such progress, or was within such a limit; 0 if never.
  [[nodiscard]] sim_time last_progress() const { return last_progress_; }

  /// `starter` is null while the node is down.
  void take_actions(std::size_t node, action_starter starter) {
    starters_[node] = std::move(starter);
  }
  [[nodiscard]] const char* start_action(std::size_t node, const std::string& name) const {
    return starters_[node] ? starters_[node](name) : "was down";
  }
  /// From its next start on, the node runs the second command of its role.
  void upgrade(std::size_t node) { upgraded_.insert(node); }
  [[nodiscard]] bool is_upgraded(std::size_t node) const { return upgraded_.contains(node); }

  /// `begin` calls the last `act` that was given for each node.
  void before_faults(std::size_t node, std::function<void()> act) {
    before_faults_[node] = std::move(act);
  }
  void begin(std::span<const planned_call> calls) {
    for (const auto& [node, act] : before_faults_)
      act();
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
  std::vector<action_starter> starters_;
  std::map<std::size_t, std::function<void()>> before_faults_;
  std::optional<guest_phase> held_before_;
  std::set<std::size_t> upgraded_;
  bool have_setups_begun_ = false;
  std::vector<sim_time> progress_ = std::vector<sim_time>(nodes_.size());
  sim_time last_progress_ = 0;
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
