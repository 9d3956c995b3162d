// SPDX-License-Identifier: Apache-2.0
/// \file The machines of a simulated cluster: replicas with disks that outlive them, and clients.
/// Starts, kills and restarts them; decides nothing.
#pragma once

#include "actors/assembly/replica_actors.hpp"
#include "actors/session/session.hpp"
#include "sim/cluster/client_machines.hpp"
#include "sim/cluster/cluster_options.hpp"
#include "sim/cluster/replica_observer.hpp"
#include "sim/disk/disk.hpp"
#include "sim/disk/disk_worker.hpp"
#include "sim/disk/log_damage.hpp"
#include "sim/engine/process.hpp"
#include "sim/engine/violations.hpp"
#include "sim/invariants/disk_audit.hpp"
#include "sim/invariants/raft_properties.hpp"
#include "sim/network/network.hpp"

#include "raft/storage/identity.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::sim {

inline constexpr const char* cluster_name = "simulated";
inline constexpr std::uint16_t member_port = 5000;
/// What a replica that is stopped in order has to hand over in, and then to end.
inline constexpr sim_duration time_to_hand_over = 500 * millisecond;
inline constexpr sim_duration time_to_stop = 50 * millisecond;

/// How a process comes to its end.
enum class ending : std::uint8_t {
  power_loss,  ///< the whole machine: nobody is told, unsynced writes are lost or torn
  killed,      ///< the process: its kernel resets connections and keeps what was written
  stopped,     ///< in order
};

enum class permanence : std::uint8_t { passes, for_good };

class cluster final : public client_machines {
 public:
  /// Replicas know `machines`.
  cluster(
      world& w,
      network& n,
      findings& f,
      const cluster_options& options,
      resources::machine_registry machines = resources::builtin_machines());
  cluster(const cluster&) = delete;
  cluster& operator=(const cluster&) = delete;
  ~cluster() override;

  [[nodiscard]] std::size_t replicas() const { return replicas_.size(); }
  [[nodiscard]] std::size_t clients() const override { return clients_.size(); }
  [[nodiscard]] host_id host_of_replica(std::size_t i) const { return replicas_[i]->host; }
  [[nodiscard]] host_id host_of_client(std::size_t i) const { return clients_[i]->host; }

  /// Recovers the disk and joins. Requires: not running, not lost.
  void start(std::size_t replica);
  /// Unless it runs, or is lost.
  void start_again(std::size_t replica);
  /// Nothing if it does not run.
  void end(std::size_t replica, ending how);
  [[nodiscard]] bool is_running(std::size_t replica) const;
  /// Nobody does anything any more; objects that hold sessions may then be destroyed, then this
  /// one.
  void kill_all();
  /// Harms its log, see `damage`: from then on it must not start from it, but say what is wrong and
  /// stay down, for good unless it is mended. What it is in words; none if the log is too short, or
  /// harmed already.
  [[nodiscard]] std::optional<std::string> harm(
      std::size_t replica, damage_kind how, prng chance, permanence lasts);
  /// Nothing if what is wrong lasts.
  void mend(std::size_t replica);
  /// It never starts again. Requires: not running. (What its media held is kept for who checks
  /// majorities: the cluster must go on with what the others hold.)
  void lose(std::size_t replica) { replicas_[replica]->lost = true; }
  /// Its log is harmed for good, sooner or later it is lost; or it is.
  [[nodiscard]] bool is_doomed(std::size_t replica) const;
  /// Its disk is gone, or it has refused to start from a log that is harmed for good.
  [[nodiscard]] bool is_lost(std::size_t replica) const { return replicas_[replica]->lost; }
  /// All replicas are members, no change is under way, and a majority can do without one.
  [[nodiscard]] bool can_spare_one() const;
  /// A new one, in place of what it had. Requires: not running.
  void empty_disk(std::size_t replica);
  /// Asks the leader to remove it. Once it hears of that it comes back with an empty disk and
  /// joins.
  void remove_member(std::size_t replica, sim_duration away);
  /// A majority stays where clients look for it.
  [[nodiscard]] bool may_move(std::size_t replica) const;
  /// It will start at another address, which the others learn from it, or back where it was.
  /// Requires: not running.
  void move(std::size_t replica);
  /// It runs from an earlier image of its disk, unchecked until it has a new number.
  /// Requires: not running.
  void put_back(std::size_t replica, std::unique_ptr<disk> image);
  /// It has its real disk again. Requires: not running, and `is_put_back`.
  void undo_put_back(std::size_t replica);
  [[nodiscard]] bool is_put_back(std::size_t replica) const {
    return replicas_[replica]->real_media != nullptr;
  }
  /// Until its disk or address changes, its list names only itself, and it must not found a
  /// cluster.
  void list_only_itself(std::size_t replica);
  /// While it is held, it is not started again.
  void hold(std::size_t replica, bool is_held) { replicas_[replica]->is_held = is_held; }
  /// While the operator is busy with the members, `can_spare_one` is false.
  void reserve_members(bool is_reserved) { are_members_reserved_ = is_reserved; }
  /// A removal was asked for, and may still take effect.
  [[nodiscard]] bool is_leaving(std::size_t replica) const {
    return replicas_[replica]->leaves_cluster;
  }
  /// It runs an older program: the next time it starts it does not.
  [[nodiscard]] bool is_old(std::size_t replica) const { return replicas_[replica]->is_old; }
  void pause(std::size_t replica);
  void unpause(std::size_t replica);
  /// The same, and the clock of the machine has stood still meanwhile, too.
  void thaw(std::size_t replica);
  void pause_client(std::size_t client);
  void unpause_client(std::size_t client);
  [[nodiscard]] bool is_client_held_up(std::size_t client) const;
  /// None if it has none.
  [[nodiscard]] session_id session_of(std::size_t client) const;
  /// It waits for its session to be opened.
  [[nodiscard]] bool is_newcomer(std::size_t client) const;
  /// It is paused, and something waits for it.
  [[nodiscard]] bool is_held_up(std::size_t replica) const;
  /// Nothing if it does not run.
  void jump_clock(std::size_t replica, sim_duration by);
  void set_clock_rate(std::size_t replica, std::uint64_t rate_ppm);
  [[nodiscard]] bool is_process_of(std::size_t replica, process_id who) const;
  [[nodiscard]] disk_manner& manner_of(std::size_t replica) { return replicas_[replica]->manner; }
  [[nodiscard]] disk& disk_of(std::size_t replica) { return *replicas_[replica]->media; }
  [[nodiscard]] node_id number_of(std::size_t replica) const { return replicas_[replica]->number; }
  [[nodiscard]] const std::vector<actors::member>& members() const { return members_; }
  /// Null if it does not run.
  [[nodiscard]] actors::replica_actors* actors_of(std::size_t replica) const {
    return replicas_[replica]->actors.get();
  }
  /// The options of a server of this cluster, for any name and address.
  [[nodiscard]] actors::replica_setup setup_for(const actors::member& server) const;
  [[nodiscard]] sim_duration election_timeout() const {
    return options_.timing.election_ticks * options_.timing.tick_ms * millisecond;
  }
  [[nodiscard]] findings& its_findings() const { return findings_; }
  /// Requires: it is one of them.
  [[nodiscard]] std::size_t replica_of(node_id node) const;
  /// Who leads, as far as the running replicas know (the highest term counts).
  [[nodiscard]] std::optional<std::size_t> leader() const;

  [[nodiscard]] std::shared_ptr<actors::session> open_session(std::size_t client) override;
  [[nodiscard]] bool reopens_sessions(std::size_t /*client*/) const override {
    return options_.clients_reopen != 0;
  }
  [[nodiscard]] process_id process_of_client(std::size_t client) const override;
  [[nodiscard]] const std::string& name_of_client(std::size_t client) const override;
  [[nodiscard]] std::uint64_t shown_to_client(std::size_t client) const override;
  [[nodiscard]] bool is_behind(std::size_t client) const override {
    return world_.is_behind(clients_[client]->life->id());
  }
  /// Two replicas that are not connected, "n1 and n3"; empty if there are none.
  [[nodiscard]] std::string who_is_apart() const;
  [[nodiscard]] index_t applied_by(std::size_t replica) const {
    return properties_.applied_by(replicas_[replica]->number);
  }
  [[nodiscard]] raft_properties& properties() { return properties_; }
  /// All that was committed is on a majority of media, to the last byte.
  void check_media() { audit_.check_contents(properties_.log(), properties_.committed_under()); }
  [[nodiscard]] std::uint64_t restarts() const { return restarts_; }

 private:
  struct machine {
    std::string name;
    host_id host = 0;
    prng chance{0};  // its own: what happens to others does not shift what it draws
    local_clock clock;
    bool paused = false;
    sim_time paused_at = 0;
    std::uint64_t clock_leaps = 0;  // as far as it can tell: pauses, too
    // One life; destroyed from the bottom up, actors first.
    std::unique_ptr<process> life;
    std::unique_ptr<endpoint> port;
  };
  struct replica_machine : machine {
    std::string uuid;                             // of its data directory
    node_id number;                               // that the others know it by
    unsigned format = raft::format_with_members;  // that its data directory had at first
    std::unique_ptr<disk> media;                  // outlives the lives
    disk_manner manner;
    std::optional<damage> harm;
    permanence harm_lasts = permanence::passes;
    bool lost = false;
    bool leaves_cluster = false;  // the leader was asked to remove it
    bool joins = false;           // it was removed: the others do not know it any more
    sim_duration away = 0;        // between that and joining
    bool leaves = false;          // its actors were told to end
    bool is_old = false;          // its program is
    bool is_held = false;
    bool lists_only_itself = false;
    std::unique_ptr<disk> real_media;  // while `media` is an earlier image
    std::unique_ptr<replica_observer> observer;
    std::uint64_t starts = 0;
    actors::world surroundings;
    std::unique_ptr<disk_worker> worker;
    std::unique_ptr<actors::replica_actors> actors;
  };
  struct client_machine : machine {
    actors::world surroundings;
    std::uint64_t sessions = 0;
    std::weak_ptr<actors::session> newest;
  };

  void pause(machine& m);
  void unpause(machine& m);
  void add_replica(std::size_t number);
  void upgrade_later(std::size_t replica);
  void know(replica_machine& m);
  void know_as(replica_machine& m, node_id number);
  void renumber(std::size_t replica, node_id number);
  void check_one_cluster(host_id to, const net::frame& hello);
  void set_up();
  [[nodiscard]] raft::log_options log_options_of(const replica_machine& m) const;
  void cut_a_start(replica_machine& m);
  /// What was harmed may be gone by now.
  void forget_harm(replica_machine& m);
  void add_client(std::size_t number);
  [[nodiscard]] bool are_linked(node_id one, node_id other) const;
  [[nodiscard]] std::vector<net::address> servers_told(bool comes_first) const;
  void end_life(machine& m, bool kernel_alive);
  static void end_quietly(machine& m);
  void stop(std::size_t replica);
  void failed(std::size_t replica);
  void expelled(std::size_t replica);
  void stop_once_removed(std::size_t replica, node_id number);
  void refused(std::size_t replica, const absl::Status& why);
  void audit_soon();
  void tell_losses(const replica_machine& m, const disk_counts& before, ending how) const;
  void tell_clock(std::size_t replica) const;
  [[nodiscard]] local_clock draw_clock(machine& m) const;
  [[nodiscard]] actors::log_sink log_of(process_id who);
  [[nodiscard]] actors::replica_setup setup_of(std::size_t replica);

  world& world_;
  network& network_;
  findings& findings_;
  cluster_options options_;
  resources::machine_registry machines_;
  raft_properties properties_;
  disk_audit audit_;
  bool audit_due_ = false;
  bool are_members_reserved_ = false;
  std::string cluster_seen_;  // the UUID that clients were told
  std::vector<actors::member> members_;
  std::map<node_id, std::size_t> numbers_;      // of all that ever were, and where
  std::vector<std::unique_ptr<disk>> emptied_;  // what disks held counts as lost, not as false
  std::vector<std::unique_ptr<replica_machine>> replicas_;
  std::vector<std::unique_ptr<client_machine>> clients_;
  std::uint64_t restarts_ = 0;
};

}  // namespace atomix::sim
