// SPDX-License-Identifier: Apache-2.0
/// \file What all work of the simulated operator uses: the cluster, a host of its own that no
/// partition cuts off, and ways to wait.
#pragma once

#include "actors/health/cluster_health.hpp"
#include "sim/cluster/cluster.hpp"
#include "sim/faults/fault_plan.hpp"
#include "sim/faults/fault_words.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

inline constexpr const char* operator_name = "operator";

using condition = std::function<bool()>;

struct operator_parts {
  world& where;
  network& net;
  cluster& members;
  /// A fault has taken effect. The condition says later whether it made a difference.
  std::function<void(const fault&, told_fault, condition)> tell;
};

class operator_desk : public operator_parts {
 public:
  explicit operator_desk(operator_parts parts) : operator_parts(std::move(parts)) {}
  operator_desk(const operator_desk&) = delete;
  operator_desk& operator=(const operator_desk&) = delete;
  ~operator_desk();

  // Host and process are made at first use: runs without an operator have neither.
  [[nodiscard]] host_id host();
  [[nodiscard]] const actors::world& surroundings();
  [[nodiscard]] caf::actor_system& system();
  /// A port of that host that was never used.
  [[nodiscard]] net::address new_address();
  [[nodiscard]] std::string new_uuid();
  [[nodiscard]] std::unique_ptr<disk> new_disk();
  void report(const char* check, std::string sentence, const std::string& who) const;

  // During the faults.
  /// Calls `act` as soon as `holds` is true; never, if that is not so by `until`.
  void when(condition holds, sim_time until, std::function<void()> act);
  /// All members vote and know it, and run the newest program.
  [[nodiscard]] bool is_settled() const;

  // After the faults. These let the world run, so they are not for events.
  /// False if `holds` is still false after `limit`, or the run has ended.
  bool wait_until(const condition& holds, sim_duration limit);
  void wait(sim_duration time);
  /// As `atomix status` does.
  [[nodiscard]] actors::cluster_health health_of(const std::vector<net::address>& servers);

 private:
  void move_in();
  [[nodiscard]] actors::member_answers ask_all(const std::vector<net::address>& servers);

  host_id host_ = 0;
  std::uint16_t ports_used_ = 0;
  std::uint64_t drawn_ = 0;  // UUIDs and disks
  std::unique_ptr<process> life_;
  std::unique_ptr<endpoint> port_;
  actors::world surroundings_;
};

}  // namespace atomix::sim
