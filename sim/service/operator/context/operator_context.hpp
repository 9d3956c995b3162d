// SPDX-License-Identifier: Apache-2.0
/// \file What all parts of the simulated operator share: the cluster, a host of its own that no
/// partition cuts off, and ways to wait.
#pragma once

#include "actors/base/member_question.hpp"
#include "actors/health/cluster_health.hpp"
#include "sim/service/faults/cluster_faults.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

inline constexpr const char* operator_name = "operator";

// Requests of a session that is run by hand, without the client library.
[[nodiscard]] wire::Request open_request(const std::string& token, std::uint64_t timeout_ms);
/// The session has no answer to any command yet.
[[nodiscard]] wire::Request attach_request(std::uint64_t session, std::uint64_t attempt);

struct operator_parts {
  sim::world& world;
  sim::network& network;
  sim::cluster& cluster;
  cluster_faults& faults;
  findings& violations;
};

class operator_context : public operator_parts {
 public:
  explicit operator_context(const operator_parts& parts) : operator_parts(parts) {}
  operator_context(const operator_context&) = delete;
  operator_context& operator=(const operator_context&) = delete;
  ~operator_context();

  [[nodiscard]] host_id add_host(const std::string& name) const;
  // Host and process are made at first use: runs without an operator have neither.
  [[nodiscard]] host_id host();
  [[nodiscard]] const actors::world& actor_world();
  [[nodiscard]] caf::actor_system& system();
  /// Returns an address on the operator's host whose port was never used.
  [[nodiscard]] net::address new_address();
  [[nodiscard]] std::string new_uuid();
  [[nodiscard]] std::unique_ptr<disk> new_disk();
  /// Counts and describes a fault that has begun. `mattered` is asked later.
  void announce(const fault& f, told_fault what, condition mattered) const;
  /// Whether the operator's host has sent something to the replica since this call.
  [[nodiscard]] condition has_sent_to(std::size_t replica);
  /// Reports a violation, unless the run has ended.
  void report(
      const char* check, std::string sentence, const std::string& who = operator_name) const;
  /// Sets the time of a log sync on all replicas. 0: the usual time.
  void set_sync_time(sim_duration time) const;
  /// Connects to the replica's gateway. As with TCP, frames arrive once and in order.
  [[nodiscard]] std::unique_ptr<actors::member_connection> connect(std::size_t replica);
  /// The last configuration in the committed log; an empty one if there is none.
  [[nodiscard]] raft::configuration committed_members() const;
  /// Returns the size, as limits count it, of the committed entries after `after` up to `last`.
  [[nodiscard]] std::uint64_t log_bytes(index_t after, index_t last);

  // The following functions are for use during the faults.
  /// Calls `act` as soon as `holds` is true; never, if that is not so by `until`.
  void when(condition holds, sim_time until, std::function<void()> act);
  /// Whether all members vote and know it, and members can be replaced.
  [[nodiscard]] bool is_settled() const;
  /// Whether the configuration is on the replica's disk, so that it knows its cluster after a power
  /// loss.
  [[nodiscard]] bool has_durable_members(std::size_t replica) const;
  /// Records that a request of the operator needs these features, so the cluster may turn them on.
  void note_need(std::set<std::string> features) { needed_.merge(features); }
  [[nodiscard]] const std::set<std::string>& needed_features() const { return needed_; }
  /// See `damage_newest_snapshot`.
  [[nodiscard]] std::string damage_snapshot_of(std::size_t replica, prng rng);
  [[nodiscard]] std::size_t damaged_snapshots(std::size_t replica) const {
    return damaged_.count(replica);
  }

  /// A transfer of a snapshot that has taken seconds already has got on.
  void note_long_transfer() { last_long_transfer_ = world.now(); }
  /// Returns 0 if there was none.
  [[nodiscard]] sim_time last_long_transfer() const { return last_long_transfer_; }

  // The following functions are for after the faults. They let the world run, so no event may call
  // them.
  /// Waits until `holds` is true. Returns false if it is not after `limit`, or the run has ended.
  bool wait_until(const condition& holds, sim_duration limit, sim_duration step = poll_interval);
  void wait(sim_duration time, sim_duration step = poll_interval);
  /// Waits for the future `call`. Returns whether it succeeds within `limit`.
  [[nodiscard]] bool succeeds(const auto& call, sim_duration limit) {
    return wait_until([&call] { return call.is_ready(); }, limit) && call.get().ok();
  }
  void note_end_of_faults() { faults_ended_ = world.now(); }
  /// Waits until no fault has an effect any more, and all members vote and are connected. Returns
  /// false if that is not so after `limit`, or elections are so short that they fail by chance.
  [[nodiscard]] bool wait_until_steady(sim_duration limit);
  /// Opens a session at the leader, and leaves it without a client. Returns none if that fails.
  session_id open_session(std::uint64_t timeout_ms);
  /// Returns the replica's status as its metrics have it, or nothing if it does not answer.
  [[nodiscard]] std::optional<member_status> status_of(std::size_t replica);
  /// Judges the cluster's health as `atomix status` does. In case of doubt it asks again after
  /// `between`.
  [[nodiscard]] actors::cluster_health health_of(
      const std::vector<net::address>& servers,
      std::chrono::milliseconds between = std::chrono::milliseconds{500});
  /// Returns the status of each of these servers.
  [[nodiscard]] actors::member_answers ask_all(const std::vector<net::address>& servers);

 private:
  static constexpr sim_duration poll_interval = 50 * millisecond;

  void create_host();

  host_id host_ = 0;
  std::uint16_t ports_used_ = 0;
  std::uint64_t drawn_ = 0;  // counts the UUIDs and disks that were drawn
  sim_time faults_ended_ = 0;
  sim_time last_long_transfer_ = 0;
  std::set<std::string> needed_;
  std::multiset<std::size_t> damaged_;            // a replica for each damaged snapshot
  std::vector<std::uint64_t> log_bytes_upto_{0};  // by the number of committed entries
  std::unique_ptr<process> process_;
  std::unique_ptr<endpoint> port_;
  actors::world actor_world_;
};

}  // namespace atomix::sim
