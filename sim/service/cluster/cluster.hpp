// SPDX-License-Identifier: Apache-2.0
/// \file A simulated cluster: replicas, whose disks outlive their processes, and clients. It
/// starts, ends and replaces replicas on request. Which faults happen is decided elsewhere.
#pragma once

#include "actors/assembly/replica_actors.hpp"
#include "sim/service/cluster/client_pool.hpp"
#include "sim/service/cluster/replica_observer.hpp"
#include "sim/service/cluster/server_programs.hpp"
#include "sim/service/damage/file_corruption.hpp"
#include "sim/service/damage/file_loss.hpp"
#include "sim/service/damage/log_damage.hpp"
#include "sim/service/invariants/durability_check.hpp"
#include "sim/service/invariants/raft_properties.hpp"
#include "sim/service/wire/wire_observer.hpp"
#include "sim/world/disk/disk_worker.hpp"

#include "raft/storage/directory/identity.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::sim {

inline constexpr std::uint16_t member_port = 5000;
/// The time that a normal shutdown has to hand over the leadership, and then to end.
inline constexpr sim_duration time_to_hand_over = 500 * millisecond;
inline constexpr sim_duration time_to_stop = 50 * millisecond;

/// Replica `i` is host `i` of the network; the hosts of the clients follow.
class cluster {
 public:
  cluster(
      world& w,
      network& n,
      findings& f,
      const cluster_options& options,
      program_machines machines = {});
  cluster(const cluster&) = delete;
  cluster& operator=(const cluster&) = delete;
  ~cluster();

  [[nodiscard]] std::size_t replicas() const { return replicas_.size(); }
  [[nodiscard]] std::size_t clients() const { return clients_.clients(); }
  [[nodiscard]] client_pool& all_clients() { return clients_; }
  [[nodiscard]] host_id host_of_replica(std::size_t i) const { return i; }
  [[nodiscard]] host_id host_of_client(std::size_t i) const { return replicas() + i; }
  /// Of a replica or a client, for pauses and clocks. Only the cluster starts and ends processes.
  [[nodiscard]] simulated_host& host_of(host_id host) {
    return host < replicas() ? replicas_[host]->box : clients_.host_of(host - replicas());
  }

  // Processes.
  /// Starts the replica from its disk. Requires: not running, not lost.
  void start(std::size_t replica);
  /// Starts the replica unless it is running, lost or held.
  void start_again(std::size_t replica);
  /// Ends the replica's process. Does nothing if it is not running.
  void end(std::size_t replica, ending how);
  [[nodiscard]] bool is_running(std::size_t replica) const {
    return replicas_[replica]->box.is_running();
  }
  /// Puts the replica's time of day ahead by `ms`, or behind if that is negative.
  void set_clock_error(std::size_t replica, std::int64_t ms) {
    replicas_[replica]->clock_error_ms = ms;
  }
  /// Stops all actors. Then objects that hold sessions may be destroyed, and then this one.
  void kill_all();
  /// While a replica is held, it is not restarted.
  void hold(std::size_t replica, bool is_held) { replicas_[replica]->is_held = is_held; }

  // Programs.
  [[nodiscard]] const server_programs& programs() const { return programs_; }
  /// Chooses the version for the replica's next start. An older version that stops because it lacks
  /// a feature is replaced.
  void install(std::size_t replica, program_age which);
  /// Whether the replica runs the older version.
  [[nodiscard]] bool is_old(std::size_t replica) const { return replicas_[replica]->is_old; }
  [[nodiscard]] bool ever_ran_newer(std::size_t replica) const {
    return replicas_[replica]->ran_newer;
  }
  /// Whether any replica was rolled back to the older version.
  [[nodiscard]] bool has_gone_back() const { return has_gone_back_; }

  // Disks.
  [[nodiscard]] disk_manner& manner_of(std::size_t replica) { return replicas_[replica]->manner; }
  [[nodiscard]] disk& disk_of(std::size_t replica) { return *replicas_[replica]->media; }
  /// Marks the replica as lost. It never starts again, but its disk still counts in checks of
  /// majorities.
  /// Requires: not running.
  void lose(std::size_t replica) { replicas_[replica]->lost = true; }
  /// Whether the replica's disk is gone, or it has refused to start from a permanently damaged log.
  [[nodiscard]] bool is_lost(std::size_t replica) const { return replicas_[replica]->lost; }
  /// Whether the replica is lost, or may be at its next start.
  [[nodiscard]] bool is_doomed(std::size_t replica) const {
    return is_lost(replica) || replicas_[replica]->is_doomed;
  }

  // Damage that replicas must repair (cluster_corruption.cpp).
  /// Whether the replica's disk says durably how it returns to a cluster of three voters or more.
  [[nodiscard]] bool can_rejoin(std::size_t replica) const;
  /// See `sim::damage_log`. The replica must repair itself, and must not start as a full member
  /// before that. If it cannot rejoin, it must refuse to start. Returns a description.
  /// Requires: not `is_repairing`.
  [[nodiscard]] std::optional<std::string> damage_log(
      std::size_t replica, damage_kind how, prng rng, permanence lasts);
  /// Undoes temporary damage.
  void repair_log(std::size_t replica);
  [[nodiscard]] bool has_lasting_damage(std::size_t replica) const;
  /// See `sim::corrupt_file`.
  [[nodiscard]] std::string corrupt_file(
      std::size_t replica, corruption_place where, prng& rng, index_t after);
  /// See `sim::lose_file`. The disk is exempt from the check of durability until `note_intact`.
  [[nodiscard]] std::optional<file_loss> lose_file(std::size_t replica, prng& rng);
  void note_intact(std::size_t replica);
  /// The scrubber has read all files twice and left no damage: no earlier loss excuses anything.
  void note_scrubbed(std::size_t replica);
  /// Whether the replica has damage, or is no full member yet after it.
  [[nodiscard]] bool is_repairing(std::size_t replica) const;
  /// While damage is about to happen, `can_spare_one` is false.
  void reserve_damage(bool is_due) { is_due ? ++damage_due_ : --damage_due_; }
  /// From now on, a replica with damage may refuse to start.
  void allow_stops_for_damage() { may_stop_for_damage_ = true; }

  // Members (cluster_members.cpp).
  /// Whether all replicas are members, no change is under way, and a majority remains without one.
  [[nodiscard]] bool can_spare_one() const;
  /// While the operator is busy with the members, `can_spare_one` is false.
  void reserve_members(bool is_reserved) { are_members_reserved_ = is_reserved; }
  /// Replaces the replica's disk with an empty one. Requires: not running.
  void empty_disk(std::size_t replica);
  /// Records that the operator asks for the replica's removal. It rejoins with an empty disk `away`
  /// after the removal, but not before `end_removal`, or a late request could remove it again.
  void begin_removal(std::size_t replica, sim_duration away);
  /// Records that no request for the replica's removal is in flight any more. If `is_refused`, it
  /// must stay a member.
  void end_removal(std::size_t replica, bool is_refused);
  /// As `can_spare_one`, and no disk depends on the present names.
  [[nodiscard]] bool may_rename() const;
  /// Forbids renames, because a copy of a disk will be started later under its replica's current
  /// name.
  void keep_names() { are_names_kept_ = true; }
  /// The replica gets an empty disk and a new name in `members`, and will replace the member that
  /// it was. Its host keeps its name.
  /// Requires: not running.
  void rename(std::size_t replica);
  /// Whether the replica's removal was requested, and may still take effect.
  [[nodiscard]] bool is_leaving(std::size_t replica) const {
    return replicas_[replica]->leaves_cluster;
  }
  /// Whether a majority would stay at the addresses that clients know if this replica moved.
  [[nodiscard]] bool may_move(std::size_t replica) const;
  /// The replica will start at another address, or at its first one again. Requires: not running.
  void move(std::size_t replica);
  [[nodiscard]] bool has_moved(std::size_t replica) const { return replicas_[replica]->has_moved; }
  /// Gives the replica an earlier image of its disk. It is not checked until it has a new id.
  /// Requires: not running.
  void put_back(std::size_t replica, std::unique_ptr<disk> image);
  /// Gives the replica its real disk back. Requires: not running, and `is_put_back`.
  void undo_put_back(std::size_t replica);
  [[nodiscard]] bool is_put_back(std::size_t replica) const {
    return replicas_[replica]->real_media != nullptr;
  }
  /// Until its disk or address changes, the replica's list of members names only itself, and it
  /// must not found a cluster.
  void list_only_itself(std::size_t replica);
  /// Names two members that are not connected, as in "n1 and n3"; empty if there are none.
  [[nodiscard]] std::string disconnected_pair() const;
  /// Whether the two have been connected for so long that `one` must know it.
  [[nodiscard]] bool are_linked(node_id one, node_id other) const;
  /// Whether all replicas run, and each is connected to all others.
  [[nodiscard]] bool are_all_linked() const;

  // State.
  [[nodiscard]] const cluster_options& options() const { return options_; }
  /// The types that the replicas know.
  [[nodiscard]] const resources::machine_registry& machines() const { return programs_.machines(); }
  [[nodiscard]] node_id number_of(std::size_t replica) const { return replicas_[replica]->number; }
  /// Requires: one of the replicas has or had this id.
  [[nodiscard]] std::size_t replica_of(node_id node) const { return numbers_.at(node); }
  [[nodiscard]] const std::vector<actors::member>& members() const { return members_; }
  [[nodiscard]] std::vector<net::address> addresses() const;
  /// Null if the replica is not running.
  [[nodiscard]] actors::replica_actors* actors_of(std::size_t replica) const {
    return replicas_[replica]->actors.get();
  }
  /// The options of a server of this cluster, for any name and address.
  [[nodiscard]] actors::replica_setup setup_for(const actors::member& server) const;
  [[nodiscard]] sim_duration election_timeout() const {
    return options_.timing.election_ticks * options_.timing.tick_ms * millisecond;
  }
  /// The running leader with the highest term.
  [[nodiscard]] std::optional<std::size_t> leader() const;
  [[nodiscard]] replica_observer& observer_of(std::size_t replica) {
    return *replicas_[replica]->observer;
  }
  [[nodiscard]] raft_properties& properties() { return properties_; }
  [[nodiscard]] wire_observer& traffic() { return traffic_; }
  [[nodiscard]] const wire_observer& traffic() const { return traffic_; }
  /// Checks that all committed entries are on a majority of the disks, byte by byte, and
  /// the snapshots of each disk.
  void check_disks();
  [[nodiscard]] std::uint64_t restarts() const { return restarts_; }

 private:
  struct replica_state {
    simulated_host box;
    std::string uuid = {};  // of its data directory
    node_id number = {};    // the id by which the others know it
    // The format in which its data directory was created.
    unsigned format = raft::format_with_members;
    std::unique_ptr<disk> media = {};
    std::unique_ptr<disk> real_media = {};  // while `media` is an earlier image
    disk_manner manner = {};
    std::string damaged_segment = {};  // the path that `damage_log` has hit last
    permanence damage_lasts = permanence::temporary;
    bool is_doomed = false;  // its log is damaged permanently, and it cannot rejoin
    std::set<node_id> unreadable_numbers = {};  // the ids that it gave up for a read error
    std::int64_t clock_error_ms = 0;
    bool had_corruption = false;
    bool starts_unreadable = false;  // a read error at its start excuses its next new id, once
    bool lacks_file = false;
    std::set<std::string> lost_files = {};
    bool has_closed_log = false;  // its last process stopped in order, and its disk did not fail
    bool lost = false;
    bool leaves_cluster = false;   // the leader was asked to remove it
    bool is_removal_open = false;  // a request to remove it may be in flight
    std::string replaces = {};     // its former name
    bool has_moved = false;
    bool joins = false;        // it was removed: the others do not know it any more
    sim_duration away = 0;     // between its removal and joining
    bool is_stopping = false;  // its actors were told to end
    program_age installed = program_age::newer;
    bool is_old = false;
    bool ran_newer = false;
    bool is_held = false;
    bool lists_only_itself = false;
    std::unique_ptr<replica_observer> observer = {};
    std::uint64_t starts = 0;
    // These belong to one process, and are destroyed from the bottom up.
    actors::world actor_world = {};
    std::unique_ptr<disk_worker> worker = {};
    std::unique_ptr<actors::replica_actors> actors = {};
  };

  void add_replica(std::size_t number);
  [[nodiscard]] raft::log_options log_options_of(const replica_state& m) const;
  [[nodiscard]] actors::replica_setup setup_of(std::size_t replica);
  void interrupt_start(replica_state& m);
  void start_after(std::size_t replica, sim_duration wait);
  /// Runs `act` after `wait`, unless the replica's current process has ended by then.
  void after_if_alive(std::size_t replica, sim_duration wait, action act);
  void stop(std::size_t replica);
  void on_failed(std::size_t replica);
  [[nodiscard]] bool upgrade_if_too_old(std::size_t replica, const absl::Status& why);
  void on_refusal_for_damage(std::size_t replica, const absl::Status& why);
  void check_disks_soon();
  void check_snapshots(const replica_state& m);

  [[nodiscard]] static bool has_damaged_log(const replica_state& m);
  void note_damage_at_start(replica_state& m);
  [[nodiscard]] static bool has_passing_damage(const replica_state& m);
  [[nodiscard]] actors::log_sink checked_log_of(const replica_state& m);
  void on_restart(std::size_t replica);
  void on_applicant(replica_state& m);

  void register_node(replica_state& m);
  void register_node(replica_state& m, node_id number);
  void write_first_entries();
  void on_renumbered(std::size_t replica, node_id number);
  void on_removed(std::size_t replica);
  void stop_once_removed(std::size_t replica, node_id number);

  world& world_;
  network& network_;
  findings& findings_;
  wire_observer traffic_{network_, findings_};
  cluster_options options_;
  server_programs programs_;
  raft_properties properties_;
  durability_check durability_;
  bool is_disk_check_due_ = false;
  bool are_members_reserved_ = false;
  bool are_names_kept_ = false;
  bool has_gone_back_ = false;
  bool may_stop_for_damage_ = false;
  std::size_t damage_due_ = 0;
  std::vector<actors::member> members_;
  std::map<node_id, std::size_t> numbers_;      // the replica of each id that was ever used
  std::vector<std::unique_ptr<disk>> emptied_;  // replaced disks, which the checks still read
  std::vector<std::unique_ptr<replica_state>> replicas_;
  client_pool clients_{options_, members_};
  std::uint64_t restarts_ = 0;
};

}  // namespace atomix::sim
