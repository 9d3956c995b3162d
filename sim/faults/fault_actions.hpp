// SPDX-License-Identifier: Apache-2.0
/// \file The basic faults of links, processes, clocks and disks. Each one is counted, described in
/// the trace, and undone after its duration. Plans, hunts and the operator build on them.
#pragma once

#include "sim/cluster/cluster.hpp"
#include "sim/faults/fault_details.hpp"
#include "sim/faults/fault_effects.hpp"
#include "sim/faults/fault_words.hpp"
#include "sim/faults/idle_steps.hpp"

#include <map>
#include <string>
#include <vector>

namespace atomix::sim {

/// The duration that reports show for a permanent fault.
inline constexpr sim_duration permanently = 3'600 * second;

[[nodiscard]] const char* ending_words(ending how);

class fault_actions {
 public:
  /// `nodes` outlives it.
  fault_actions(world& w, network& n, cluster& c, std::span<const user_node> nodes = {})
      : world_(w), network_(n), cluster_(c), nodes_(nodes) {}

  [[nodiscard]] host_counts hosts() const {
    return {cluster_.replicas(), cluster_.clients(), nodes_};
  }
  [[nodiscard]] std::size_t replica_of(const fault& f) const {
    return f.target % cluster_.replicas();
  }
  [[nodiscard]] host_id host_of_client(const fault& f) const {
    return cluster_.host_of_client(f.target % cluster_.clients());
  }
  [[nodiscard]] fault_effects& effects() { return effects_; }

  void partition(const fault& f, const host_pairs& pairs);
  void worsen_links(const fault& f);
  void change_links(const fault& f, const host_pairs& pairs, const link_quality& quality);
  void fade_client(const fault& f);
  /// Requires: `is_of_connecting(f.kind)`.
  void hinder_connecting(const fault& f);
  void open_half(const fault& f, host_id host);
  /// Ends the replica, if it runs, and starts it again after the fault.
  void crash(const fault& f, std::size_t replica, ending how);
  /// Like `crash`, right after the current step, which has reached this fault point.
  void crash_at_point(const fault& f, std::size_t replica, std::string_view point);
  /// Pauses the client or, for `client_stalled`, stalls its event loop.
  void pause_client(const fault& f);
  /// Whether a fault of the kind `client_paused` or `client_stalled` held that client at that time.
  [[nodiscard]] bool was_client_paused(std::size_t client, sim_time at) const;
  void slow_disks(const fault& f, const std::vector<std::size_t>& replicas, std::uint64_t slower);
  /// Does `effect` to the replica that `f` names: a pause, or a fault of its clock or disk.
  void harm_replica(const fault& f, fault_kind effect);

  // These serve replicas, clients and users' programs alike.
  void suspend(const fault& f, fault_target& one, bool has_clock_stood);
  void change_clock(const fault& f, fault_target& one, condition mattered);
  void harm_disk(const fault& f, fault_kind effect, host_id host, disk& media, disk_manner& manner);

  /// Ends the replica now. The fault counts as having mattered if the replica led, or lost writes.
  void end_replica(fault_kind kind, std::size_t replica, ending how);
  /// Restarts the replica later. After `heal`, only replicas of the core are started.
  void restart(std::size_t replica, sim_duration after);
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
  [[nodiscard]] const idle_steps& idle() const { return idle_; }
  /// Records that the replica leads or asks for votes, so that the rate of its clock matters now.
  void note_active(std::size_t replica) { active_[replica] = world_.now(); }

  /// The core is the majority that `heal` heals (bits, by replica). The others stay down, if bit
  /// 32 + replica is set, or else cut off.
  void set_core(std::uint64_t core) { core_ = core; }
  /// Whether the replica is in the core. One whose log or disk is lost is not.
  [[nodiscard]] bool in_core(std::size_t replica) const {
    return ((core_ >> replica) & 1U) != 0 && !cluster_.is_doomed(replica);
  }
  [[nodiscard]] bool are_all_in_core() const;
  /// Ends all faults.
  void heal();
  [[nodiscard]] bool is_healed() const { return is_healed_; }

 private:
  void skip_if_down_throughout(const fault& f, const host_pairs& pairs);
  void thin_links(const fault& f);
  void lengthen_links(const fault& f);
  void hide_leader(const fault& f);
  void slow_processors(const fault& f);
  void set_wrong_clock(const fault& f);
  void slow_handshakes(const fault& f);
  void swap_addresses(const fault& f);
  void silence_dns(const fault& f);
  void reset_connections_to(std::size_t replica, host_id first_dialler);
  void set_handshake_cost(sim_duration each);
  void leave_out(std::size_t replica);

  world& world_;
  network& network_;
  cluster& cluster_;
  std::span<const user_node> nodes_;
  fault_effects effects_;
  idle_steps idle_;
  std::map<std::size_t, sim_time> active_;  // when each replica last led or asked for votes
  host_pairs blocked_;                      // once for each partition that blocks a pair
  std::vector<fault> client_pauses_;        // as they were carried out
  std::uint64_t core_ = 0;
  bool is_healed_ = false;
};

}  // namespace atomix::sim
