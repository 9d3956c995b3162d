// SPDX-License-Identifier: Apache-2.0
/// \file The functions that one client runs as a leader, or for a shard. Each turn checks its
/// grant, its stop token, and the order of its fenced writes.
#pragma once

#include "sim/service/workload/workload.hpp"

#include "resources/handle/fenced_grant.hpp"
#include "resources/handle/future.hpp"
#include "resources/handle/grant_deadline.hpp"

#include <functional>
#include <map>
#include <memory>
#include <stop_token>
#include <string>

namespace atomix::sim {

/// What the turns of all clients share.
struct role_table {
  struct role {
    unsigned running = 0;
    std::uint64_t turns = 0;
    sim_time last_end = 0;
  };

  std::map<std::string, role> roles;
  /// Candidates have come or gone, or have failed, so a role may be idle until then.
  sim_time unsettled_until = 0;
};

class leader_turns {
 public:
  /// `parts` and `holdings` outlive this object.
  leader_turns(program_parts& parts, client_holdings& holdings, std::function<bool()> is_leaving);

  /// Runs the function of `role`. The result is ready when it has ended.
  [[nodiscard]] future<void> begin(
      const std::shared_ptr<invoker>& session,
      const std::string& role,
      const std::stop_token& stop,
      const fenced_grant& grant);
  /// Writes the token under its fence. Reports if a write with a later token came first.
  future<std::int64_t> write(
      const std::shared_ptr<invoker>& session, const std::string& role, const fenced_grant& grant);
  /// Until then, each function fails at its next step.
  void fail_until(sim_time end) { fails_until_ = end; }
  /// From now on, functions only wait for their stop.
  void rest() { is_resting_ = true; }
  void end_all();
  [[nodiscard]] bool runs_in(const invoker& session) const;

  [[nodiscard]] role_table& table() const { return table_; }

 private:
  struct turn {
    std::weak_ptr<invoker> session;
    std::string role;
    std::stop_token stop;
    fenced_grant grant;
    std::shared_ptr<grant_deadline> of_session;
    std::shared_ptr<belief> believed;
    promise<void> ended = {};
    unsigned lingers = 0;  // steps after the stop request
    bool was_lost = false;
  };

  void plan_step(std::uint64_t number, sim_duration delay);
  void step(std::uint64_t number);
  void check_grant(turn& now);
  void end(std::uint64_t number, const absl::Status& how);

  program_parts& parts_;
  client_holdings& holdings_;
  const std::function<bool()> is_leaving_;
  role_table& table_ = holdings_.shared<role_table>("leading");
  prng rng_ = parts_.at.rng_for("turns of " + parts_.client);
  std::map<std::uint64_t, turn> turns_;
  std::uint64_t last_turn_ = 0;
  sim_time fails_until_ = 0;
  bool is_resting_ = false;
};

}  // namespace atomix::sim
