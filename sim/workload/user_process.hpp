// SPDX-License-Identifier: Apache-2.0
/// \file A user's program on one simulated machine, through all its lives. Only its disk stays.
#pragma once

#include "sim/cluster/cluster.hpp"
#include "sim/workload/process_health.hpp"
#include "sim/workload/user_processes.hpp"

#include <memory>

namespace atomix::sim {

/// Requires, for all calls: between two steps of the world.
class user_process {
 public:
  /// `client` is its position in the history.
  user_process(
      const process_parts& parts, process_program program, machine& host, std::size_t client);
  user_process(const user_process&) = delete;
  user_process& operator=(const user_process&) = delete;
  ~user_process();

  /// Starts it, unless it runs; one that is stopping starts again at its end.
  void start();
  /// It stays down until `start`.
  void end(ending how);
  void on_machine(machine_event what);

  [[nodiscard]] bool is_running() const { return life_ != nullptr; }
  [[nodiscard]] bool is_settled() const { return !is_stopping_ && health_.is_settled(); }
  [[nodiscard]] std::string name() const { return host_.name() + " " + program_.name; }
  [[nodiscard]] process_health& health() { return health_; }
  [[nodiscard]] disk& media() { return media_; }
  [[nodiscard]] disk_manner& manner() { return manner_; }

 private:
  struct life;

  [[nodiscard]] actors::program_setup open_session(const actors::world& outside);
  void note(const std::string& text) const;
  void on_exit();
  void destroy_life(bool has_power);

  process_parts parts_;
  process_program program_;
  machine& host_;
  std::size_t client_;
  process_health health_;
  disk media_;
  disk_manner manner_;
  bool is_wanted_ = false;
  bool is_stopping_ = false;
  std::unique_ptr<life> life_;
};

}  // namespace atomix::sim
