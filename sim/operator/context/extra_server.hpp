// SPDX-License-Identifier: Apache-2.0
/// \file A server that the operator starts beside the replicas of the run, or after them. The
/// checks of Raft do not see it.
#pragma once

#include "actors/rules/core_observer.hpp"
#include "sim/operator/context/operator_context.hpp"

#include <memory>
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

  /// Requires: it does not run.
  [[nodiscard]] absl::Status start(actors::core_observer* observer = nullptr);
  /// The same, but a failure is a violation.
  bool start_or_report(actors::core_observer* observer = nullptr);
  /// Does nothing if it does not run. Requires: between two steps of the world.
  void end(ending how);

  /// Another program, for its next start.
  void install(const resources::machine_registry& machines, const std::set<std::string>& withheld) {
    setup_.registry = machines;
    setup_.withheld = withheld;
  }

  /// Another certificate than its own, for its next start.
  void show(certificate other) { shown_ = std::move(other); }

  /// For its next start.
  void use_clock(const local_clock& clock) { clock_ = clock; }
  /// Requires: it does not run.
  void empty_disk();

  [[nodiscard]] bool is_running() const { return actors_ != nullptr; }
  [[nodiscard]] const actors::replica_setup& setup() const { return setup_; }
  [[nodiscard]] disk& media() { return *media_; }
  [[nodiscard]] disk_manner& manner() { return manner_; }
  /// All that its processes have logged, a line each.
  [[nodiscard]] const std::string& log() const { return log_; }
  /// Why it last stopped by itself; ok if it never did.
  [[nodiscard]] const absl::Status& failure() const { return failure_; }
  // These require that it runs.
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
  // Of one process; destroyed from the bottom up.
  std::unique_ptr<process> process_;
  std::unique_ptr<endpoint> port_;
  std::unique_ptr<disk_worker> worker_;
  std::unique_ptr<actors::replica_actors> actors_;
};

}  // namespace atomix::sim
