// SPDX-License-Identifier: Apache-2.0
/// \file A server that the operator starts beside the replicas of the run, or after them. The
/// checks of Raft do not see it.
#pragma once

#include "actors/rules/core_observer.hpp"
#include "sim/service/operator/context/operator_context.hpp"

#include <memory>
#include <optional>
#include <set>
#include <string>

namespace atomix::sim {

class extra_server {
 public:
  /// Runs on the host that `setup.listen` names. Requires: that is the operator's or a replica's.
  extra_server(operator_context& context, actors::replica_setup setup, std::unique_ptr<disk> media);
  extra_server(const extra_server&) = delete;
  extra_server& operator=(const extra_server&) = delete;
  ~extra_server() { end(ending::killed); }

  /// Starts the server. Requires: it is not running.
  [[nodiscard]] absl::Status start(actors::core_observer* observer = nullptr);
  /// Like `start`, but a failure is a violation.
  bool start_or_report(actors::core_observer* observer = nullptr);
  /// Ends the server, if it runs. Requires: between two steps of the world.
  void end(ending how);

  /// Installs another program for the server's next start.
  void install(const resources::machine_registry& machines, const std::set<std::string>& withheld) {
    setup_.registry = machines;
    setup_.withheld = withheld;
  }

  /// Sets another certificate than its own for the server's next start.
  void show(certificate other) { shown_ = std::move(other); }

  /// Sets the clock for the server's next start.
  void use_clock(const local_clock& clock) { clock_ = clock; }
  /// Empties the server's disk. Requires: it is not running.
  void empty_disk();

  [[nodiscard]] bool is_running() const { return actors_ != nullptr; }
  [[nodiscard]] const actors::replica_setup& setup() const { return setup_; }
  [[nodiscard]] disk& media() { return *media_; }
  [[nodiscard]] disk_manner& manner() { return manner_; }
  /// All that the server's processes have logged, one line per message.
  [[nodiscard]] const std::string& log() const { return log_; }
  /// Why the server last stopped by itself; ok if it never did.
  [[nodiscard]] const absl::Status& failure() const { return failure_; }
  // These require that the server runs.
  [[nodiscard]] actors::replica_actors& replica() const { return *actors_; }
  [[nodiscard]] process_id id() const { return process_->id(); }
  [[nodiscard]] const actors::replica_view& view() const { return actors_->view(); }
  [[nodiscard]] const std::set<std::string>& hosts_dialled() const { return port_->dialled(); }

 private:
  operator_context& context_;
  actors::replica_setup setup_;
  std::unique_ptr<disk> media_;
  certificate shown_;
  disk_manner manner_;
  local_clock clock_;
  std::string log_;
  absl::Status failure_;
  std::shared_ptr<bool> is_alive_;  // expires with the process
  // These belong to one process, and are destroyed from the bottom up.
  std::unique_ptr<process> process_;
  std::unique_ptr<endpoint> port_;
  std::unique_ptr<disk_worker> worker_;
  std::unique_ptr<actors::replica_actors> actors_;
};

/// Returns the only voter of the cluster with this UUID. It is not started yet. If there is a
/// `learner`, that is a member too.
[[nodiscard]] std::unique_ptr<extra_server> found_other_cluster(
    operator_context& context,
    actors::replica_setup setup,
    const std::string& uuid,
    const std::optional<actors::member>& learner = {});

}  // namespace atomix::sim
