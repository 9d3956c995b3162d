// SPDX-License-Identifier: Apache-2.0
/// \file The faults of a run that excuse a guest for a timeout, an exit, or a refusal to start.
#pragma once

#include "sim/world/nodes/node_disk.hpp"
#include "sim/world/plans/node_fault_plan.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

namespace atomix::sim {

/// The guests of a run share one, through `guest_stage::shared`.
class fault_history {
 public:
  void set_plan(const fault_plan& plan) {
    faults_ = plan.faults;
    have_faults_begun_ = true;
  }
  /// The effects of a fault may last as long as the slowest role may take to recover.
  void allow_recovery(sim_duration time) { time_to_recover_ = std::max(time_to_recover_, time); }
  /// Adds a fault that has waited for a place.
  void note_fault(const fault& f) { faults_.push_back(f); }
  void note_hold(sim_time start, sim_duration length) { holds_.emplace_back(start, length); }
  void note_damage(const node_disk& disk) { damaged_.insert(&disk); }
  void note_crash_in_first_start() { has_crash_in_first_start_ = true; }
  /// A guest could not bind a port, because a closed connection still holds it.
  void note_held_port(sim_time now) { port_held_at_ = now; }

  /// Until then the guests start, and are set up.
  [[nodiscard]] bool have_faults_begun() const { return have_faults_begun_; }
  [[nodiscard]] bool has_crash_in_first_start() const { return has_crash_in_first_start_; }
  /// Returns when a wait for the guests that began at `begin` starts to count: at the last held
  /// port. A connection ends within a minute, and its TIME_WAIT within another.
  [[nodiscard]] sim_time after_held_ports(sim_time begin) const {
    constexpr sim_duration longest_hold = 125 * second;
    return std::clamp(port_held_at_, begin, begin + longest_hold);
  }
  /// Whether a fault has destroyed data that was synced to this disk.
  [[nodiscard]] bool is_damaged(const node_disk& disk) const { return damaged_.contains(&disk); }
  /// Whether a fault on any host may have delayed a call that has waited from `since` to `now`.
  [[nodiscard]] bool explains_wait(sim_time since, sim_time now) const {
    return do_holds_explain(since, now)
           || std::ranges::any_of(faults_, [&](const fault& f) { return lasts(f, since, now); });
  }
  /// Whether a fault may have broken or delayed a connection of that host. Its own earlier
  /// crashes count only if others have gone down with it.
  [[nodiscard]] bool explains_lost_peer(host_id host, sim_time since, sim_time now) const {
    return do_holds_explain(since, now) || std::ranges::any_of(faults_, [&](const fault& f) {
             return lasts(f, since, now) && (!ends_life(f.kind) || f.group != bit_of(host));
           });
  }
  /// Whether the host has just been paused, or has had a wrong clock. A watchdog ends a program
  /// then.
  [[nodiscard]] bool explains_lost_time(host_id host, sim_time now) const {
    return std::ranges::any_of(faults_, [host, now](const fault& f) {
      return (f.kind == fault_kind::paused || bends_clock(f.kind)) && (f.group & bit_of(host)) != 0
             && f.start <= now && now <= f.start + f.duration + second;
    });
  }

 private:
  [[nodiscard]] static bool ends_life(fault_kind kind) {
    using enum fault_kind;
    return kind == killed || kind == stopped || kind == power_loss || kind == struck
           || kind == upgrade;
  }
  [[nodiscard]] bool lasts(const fault& f, sim_time since, sim_time now) const {
    if (f.kind == fault_kind::role_action) return false;
    if (f.in_first_start && !has_crash_in_first_start_) return false;
    const bool has_no_end = f.lasting || damages_disk(f.kind);
    const sim_time end = after_held_ports(f.start + f.duration);
    return f.start <= now && (has_no_end || since <= end + time_to_recover_);
  }
  // A long hold can start an election. A short one must not hide the deadlock that it has caused.
  [[nodiscard]] bool do_holds_explain(sim_time since, sim_time now) const {
    constexpr sim_duration aftermath = 5 * second;
    sim_duration held = 0;
    for (const auto& [start, length] : holds_)
      held += start + length + aftermath >= since ? length : 0;
    return held != 0 && 8 * held >= now - since;
  }

  std::vector<std::pair<sim_time, sim_duration>> holds_;
  std::vector<fault> faults_;
  std::set<const node_disk*> damaged_;  // only looked up
  sim_duration time_to_recover_ = 0;
  bool have_faults_begun_ = false;
  bool has_crash_in_first_start_ = false;
  sim_time port_held_at_ = 0;
};

}  // namespace atomix::sim
