// SPDX-License-Identifier: Apache-2.0
/// \file What all parts of the simulated operator share: the cluster, a host of its own that no
/// partition cuts off, and ways to wait.
#pragma once

#include "actors/health/cluster_health.hpp"
#include "sim/faults/fault_actions.hpp"

#include <functional>
#include <memory>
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

  // During the faults.
  /// Calls `act` as soon as `holds` is true; never, if that is not so by `until`.
  void when(condition holds, sim_time until, std::function<void()> act);
  /// All members vote and know it, and run the newest program.
  [[nodiscard]] bool is_settled() const;

  // After the faults. These let the world run, so no event may call them.
  /// False if `holds` is still false after `limit`, or the run has ended.
  bool wait_until(const condition& holds, sim_duration limit);
  void wait(sim_duration time);
  /// As `atomix status` does.
  [[nodiscard]] actors::cluster_health health_of(const std::vector<net::address>& servers);

 private:
  void create_host();
  [[nodiscard]] actors::member_answers ask_all(const std::vector<net::address>& servers);

  host_id host_ = 0;
  std::uint16_t ports_used_ = 0;
  std::uint64_t drawn_ = 0;  // UUIDs and disks
  std::unique_ptr<process> process_;
  std::unique_ptr<endpoint> port_;
  actors::world actor_world_;
};

}  // namespace atomix::sim
