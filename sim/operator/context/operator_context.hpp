// SPDX-License-Identifier: Apache-2.0
/// \file What all parts of the simulated operator share: the cluster, a host of its own that no
/// partition cuts off, and ways to wait.
#pragma once

#include "actors/base/member_question.hpp"
#include "actors/health/cluster_health.hpp"
#include "sim/faults/fault_actions.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

inline constexpr const char* operator_name = "operator";

struct operator_parts {
  sim::world& world;
  sim::network& network;
  sim::cluster& cluster;
  fault_actions& faults;
  findings& violations;
};

class operator_context : public operator_parts {
 public:
  explicit operator_context(const operator_parts& parts) : operator_parts(parts) {}
  operator_context(const operator_context&) = delete;
  operator_context& operator=(const operator_context&) = delete;
  ~operator_context();

  // Host and process are made at first use: runs without an operator have neither.
  [[nodiscard]] host_id host();
  [[nodiscard]] const actors::world& actor_world();
  [[nodiscard]] caf::actor_system& system();
  /// A port of that host that was never used.
  [[nodiscard]] net::address new_address();
  [[nodiscard]] std::string new_uuid();
  [[nodiscard]] std::unique_ptr<disk> new_disk();
  /// Counts and describes a fault that has begun. `mattered` is asked later.
  void announce(const fault& f, told_fault what, condition mattered) const;
  /// Reports a violation, unless the run has ended.
  void report(const char* check, std::string sentence, const std::string& who) const;
  /// Of the logs of all replicas. 0: as usual.
  void set_sync_time(sim_duration time) const;
  /// To the replica's gateway. As with TCP, frames arrive once and in order.
  [[nodiscard]] std::unique_ptr<actors::member_connection> connect(std::size_t replica);
  /// The last configuration in the committed log; an empty one if there is none.
  [[nodiscard]] raft::configuration committed_members() const;
  /// What the committed entries behind `after`, up to `last`, count for in limits.
  [[nodiscard]] std::uint64_t log_bytes(index_t after, index_t last);

  // During the faults.
  /// Calls `act` as soon as `holds` is true; never, if that is not so by `until`.
  void when(condition holds, sim_time until, std::function<void()> act);
  /// All members vote and know it, and members can be replaced.
  [[nodiscard]] bool is_settled() const;
  /// A request of the operator needs these features, so the cluster may turn them on.
  void note_need(std::set<std::string> features) { needed_.merge(features); }
  [[nodiscard]] const std::set<std::string>& needed_features() const { return needed_; }
  /// See `damage_newest_snapshot`.
  [[nodiscard]] std::string damage_snapshot_of(std::size_t replica, prng chance);
  [[nodiscard]] std::size_t damaged_snapshots(std::size_t replica) const {
    return damaged_.count(replica);
  }

  /// A transfer of a snapshot that has taken seconds already has got on.
  void note_long_transfer() { last_long_transfer_ = world.now(); }
  /// Returns 0 if there was none.
  [[nodiscard]] sim_time last_long_transfer() const { return last_long_transfer_; }

  // After the faults. These let the world run, so no event may call them.
  /// False if `holds` is still false after `limit`, or the run has ended.
  bool wait_until(const condition& holds, sim_duration limit, sim_duration step = poll_interval);
  void wait(sim_duration time);
  void note_end_of_faults() { faults_ended_ = world.now(); }
  /// Waits until no fault has an effect any more, and all members vote and are connected. False if
  /// that is not so after `limit`, or elections are so short that they fail by chance.
  [[nodiscard]] bool wait_until_steady(sim_duration limit);
  /// Opens a session at the leader, and leaves it without a client. None if that fails.
  session_id open_session(std::uint64_t timeout_ms);
  /// As the replica's metrics have it. None if it does not answer.
  [[nodiscard]] std::optional<member_status> status_of(std::size_t replica);
  /// As `atomix status` does. In case of doubt it asks again after `between`.
  [[nodiscard]] actors::cluster_health health_of(
      const std::vector<net::address>& servers,
      std::chrono::milliseconds between = std::chrono::milliseconds{500});
  /// The status of each of them.
  [[nodiscard]] actors::member_answers ask_all(const std::vector<net::address>& servers);

 private:
  static constexpr sim_duration poll_interval = 50 * millisecond;

  void create_host();

  host_id host_ = 0;
  std::uint16_t ports_used_ = 0;
  std::uint64_t drawn_ = 0;  // UUIDs and disks
  sim_time faults_ended_ = 0;
  sim_time last_long_transfer_ = 0;
  std::set<std::string> needed_;
  std::multiset<std::size_t> damaged_;            // a replica for each damaged snapshot
  std::vector<std::uint64_t> log_bytes_upto_{0};  // by index
  std::unique_ptr<process> process_;
  std::unique_ptr<endpoint> port_;
  actors::world actor_world_;
};

}  // namespace atomix::sim
