// SPDX-License-Identifier: Apache-2.0
/// \file Runs `atomix init` in a run that begins with empty disks. The first command may be
/// interrupted between two members, and the command is repeated when the cluster exists.
#pragma once

#include "actors/admin/init_plan.hpp"
#include "sim/service/operator/context/operator_context.hpp"

#include <memory>
#include <set>
#include <vector>

namespace atomix::sim {

class init_commands {
 public:
  explicit init_commands(operator_context& context);
  init_commands(const init_commands&) = delete;
  init_commands& operator=(const init_commands&) = delete;

  /// Checks that no cluster forms before each member was sent an order.
  void stepped(const core_step& step) const;

 private:
  void after(sim_duration wait, void (init_commands::*act)());
  void begin_command();
  void ask_all();
  void send(std::size_t replica, bool only_asks);
  void act_on_answers();
  [[nodiscard]] bool cluster_exists() const;

  operator_context& context_;
  prng rng_ = context_.world.rng_for("atomix init");
  std::vector<std::unique_ptr<actors::member_connection>> connections_;  // by replica
  actors::init_answers answers_;                                         // by the replica's number
  std::set<std::size_t> ordered_;
  sim_time asked_at_ = 0;
  bool is_interrupted_ = rng_.chance(1, 3);
  // Without a clock the log begins with entry 1, as when members on loopback need no command.
  bool reads_clock_ = rng_.chance(3, 4);
  index_t clock_;  // that the present command has read
  bool was_repeated_ = false;
};

}  // namespace atomix::sim
