// SPDX-License-Identifier: Apache-2.0
/// \file The basic faults of links, processes, clocks and disks. Each one is counted, described in
/// the trace, and undone after its duration. They apply to any node.
#pragma once

#include "sim/world/faults/fault_effects.hpp"
#include "sim/world/faults/idle_steps.hpp"
#include "sim/world/network/network.hpp"
#include "sim/world/plans/fault_details.hpp"
#include "sim/world/plans/fault_words.hpp"

#include <string>

namespace atomix::sim {

/// The duration that reports show for a permanent fault.
inline constexpr sim_duration permanently = 3'600 * second;

[[nodiscard]] const char* ending_words(ending how);
/// Whether that count of these links has changed since this call.
[[nodiscard]] condition has_changed_on(
    links& paths, const host_pairs& pairs, std::uint64_t link_counts::* what);
/// Whether the disk has written or synced since this call.
[[nodiscard]] condition has_worked(const disk& media);

class fault_actions {
 public:
  /// `hosts.nodes` outlives it.
  fault_actions(world& w, network& n, const host_counts& hosts)
      : world_(w), network_(n), hosts_(hosts) {}
  fault_actions(const fault_actions&) = delete;
  fault_actions& operator=(const fault_actions&) = delete;
  virtual ~fault_actions() = default;

  [[nodiscard]] const host_counts& hosts() const { return hosts_; }
  [[nodiscard]] std::size_t replica_of(const fault& f) const { return f.target % hosts_.replicas; }
  [[nodiscard]] host_id host_of_client(const fault& f) const {
    return hosts_.replicas + f.target % hosts_.clients;
  }
  [[nodiscard]] fault_effects& effects() { return effects_; }

  void partition(const fault& f, const host_pairs& pairs);
  void worsen_links(const fault& f);
  void change_links(const fault& f, const host_pairs& pairs, const link_quality& quality);
  void open_half(const fault& f, host_id host);
  void forget_connections(const fault& f);
  void suspend(const fault& f, fault_target& one, bool has_clock_stood);
  void change_clock(const fault& f, fault_target& one, condition mattered);
  void harm_disk(const fault& f, fault_kind effect, host_id host, disk& media, disk_manner& manner);

  /// Counts the fault, and undoes it after its duration.
  void undo_later(const fault& f, condition mattered, action undo);
  /// Runs `act` after `wait`, unless the faults are healed by then.
  void schedule(sim_duration wait, action act);
  /// Writes what a fault does into the trace and the report.
  void describe(std::string_view kind, sim_duration lasts, told_fault what) const;
  void describe(const fault& f, host_id host, std::string words) const {
    describe(to_string(f.kind), f.duration, {{host}, std::move(words)});
  }
  /// Records that the fault does nothing to this host. `why` follows its name.
  void skip(const fault& f, host_id host, const char* why = "was down");
  [[nodiscard]] idle_steps& idle() { return idle_; }

  /// Ends the faults of the network. Nothing that was scheduled happens any more.
  virtual void heal();
  [[nodiscard]] bool is_healed() const { return is_healed_; }

 private:
  /// Called when a fault of links or disks begins. A disk is the pair of its host with itself.
  virtual void on_hosts_hit(const fault& /*f*/, const host_pairs& /*pairs*/) {}

  world& world_;
  network& network_;
  host_counts hosts_;
  fault_effects effects_;
  idle_steps idle_;
  host_pairs blocked_;  // once for each partition that blocks a pair
  bool is_healed_ = false;
};

}  // namespace atomix::sim
