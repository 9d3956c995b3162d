// SPDX-License-Identifier: Apache-2.0
/// \file Sets goals of balancing during the faults, while some members have options for it. All
/// goals leave every member its vote, so that the other checks of a run hold.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

#include <memory>
#include <vector>

namespace atomix::sim {

class goal_commands {
 public:
  explicit goal_commands(operator_context& context);
  goal_commands(const goal_commands&) = delete;
  goal_commands& operator=(const goal_commands&) = delete;

  /// Members that joined during balancing stay spares if it is turned off. This turns it on again
  /// in that case. Lets the world run.
  void promote_spares();
  /// Checks that a goal that was set has only been changed by commands, and that the leader follows
  /// it. Lets the world run.
  void check_at_rest();

 private:
  void ask_later();
  void ask(const actors::balance_goal& goal);
  void on_answer(const actors::balance_goal& goal, std::size_t entries_before);
  /// Returns the goals of the committed configurations after the first `skipped` entries, and of
  /// the one in force there. Nothing stands for a goal that no command has set.
  [[nodiscard]] std::vector<std::optional<actors::balance_goal>> goals_since(
      std::size_t skipped) const;
  void report(const std::string& sentence) const { context_.report("goals are kept", sentence); }

  operator_context& context_;
  prng rng_ = context_.world.rng_for("goals of balancing");
  std::vector<actors::balance_goal> asked_;
  std::unique_ptr<actors::member_connection> connection_;
};

}  // namespace atomix::sim
