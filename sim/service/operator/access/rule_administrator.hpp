// SPDX-License-Identifier: Apache-2.0
/// \file In a run with access rules: changes the rules of two tenants during the faults, gives them
/// work, and lets a server with a client's certificate try to join. Afterwards it revokes their
/// rules under waiting calls, and checks what they were told.
#pragma once

#include "sim/service/operator/access/tenant.hpp"
#include "sim/service/operator/context/extra_server.hpp"

#include "resources/access/access.hpp"
#include "resources/counter/counter.hpp"

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>

namespace atomix::sim {

class rule_administrator {
 public:
  explicit rule_administrator(operator_context& context);
  rule_administrator(const rule_administrator&) = delete;
  rule_administrator& operator=(const rule_administrator&) = delete;
  ~rule_administrator() = default;

  /// Runs the final checks after the faults. Lets the world run.
  void finish();

 private:
  /// What the cluster has acknowledged. Shared with callbacks.
  struct accepted_work {
    std::set<std::string> elements;
    std::set<std::string> tasks;
  };

  /// Calls `act` about once in `mean`, until the faults are healed.
  void repeat(sim_duration mean, std::function<void()> act);
  void change_rule();
  void change_key_rule();
  void use_store();
  void produce();
  void offer_element();
  void submit_task();
  void start_intruder();
  void check_intruder();
  void start_impostor();

  [[nodiscard]] bool use_store_under_fixed_rules();
  [[nodiscard]] bool revoke_under_waiting_calls();
  [[nodiscard]] bool allow_all(access_level level);
  void check_list(const access_rule& rule);
  void check_nothing_waits();
  void check_nothing_is_lost();
  void check_trails();
  /// Repeats the call while it fails, for a while. Lets the world run.
  template <class Call>
  [[nodiscard]] auto persist(const Call& call) -> decltype(call().get());

  operator_context& context_;
  prng rng_;
  std::uint64_t produced_ = 0;
  const std::shared_ptr<accepted_work> accepted_ = std::make_shared<accepted_work>();
  standalone_client client_;
  const access_control rules_{client_.shared_session()};
  const value<std::string> value_{client_.shared_session(), guarded::value};
  const counter disputed_{client_.shared_session(), guarded::disputed};
  const lock lock_{client_.shared_session(), guarded::lock};
  const queue<> queue_{client_.shared_session(), guarded::queue};
  const tasks<> tasks_{client_.shared_session(), guarded::tasks};
  std::optional<future<bool>> change_;             // the last change of a rule
  access_level last_level_ = access_level::write;  // the tenants' level after the faults
  prng key_rng_;
  prng kind_rng_;  // whether a rule is exact
  std::unique_ptr<standalone_client> impostor_;
  std::list<tenant> tenants_;
  std::unique_ptr<extra_server> intruder_;
};

}  // namespace atomix::sim
