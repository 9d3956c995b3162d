// SPDX-License-Identifier: Apache-2.0
/// \file The faults that need to know our cluster. Plans, hunts and the operator build on them.
#pragma once

#include "sim/service/cluster/cluster.hpp"
#include "sim/world/faults/fault_actions.hpp"

#include <map>
#include <span>
#include <vector>

namespace atomix::sim {

class cluster_faults final : public fault_actions {
 public:
  /// `nodes` outlives it.
  cluster_faults(world& w, network& n, cluster& c, std::span<const user_node> nodes = {})
      : fault_actions(w, n, {c.replicas(), c.clients(), nodes}),
        world_(w),
        network_(n),
        cluster_(c) {}

  void fade_client(const fault& f);
  /// Requires: `is_of_connecting(f.kind)`.
  void hinder_connecting(const fault& f);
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

  /// When a fault first changed the monotonic clock of a replica; the largest time if none has.
  [[nodiscard]] sim_time clocks_bent_at() const { return clocks_bent_at_; }
  /// Ends the replica now. The fault counts as having mattered if the replica led, or lost writes.
  void end_replica(fault_kind kind, std::size_t replica, ending how);
  /// Restarts the replica later. After `heal`, only replicas of the core are started.
  void restart(std::size_t replica, sim_duration after);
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
  void heal() override;

 private:
  void on_hosts_hit(const fault& f, const host_pairs& pairs) override;
  void thin_links(const fault& f);
  void lengthen_links(const fault& f);
  void hide_leader(const fault& f);
  void change_relay(const fault& f);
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
  std::map<std::size_t, sim_time> active_;  // when each replica last led or asked for votes
  std::vector<fault> client_pauses_;        // as they were carried out
  std::uint64_t core_ = 0;
  sim_time clocks_bent_at_ = ~sim_time{0};
};

}  // namespace atomix::sim
