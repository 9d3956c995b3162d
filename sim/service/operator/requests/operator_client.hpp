// SPDX-License-Identifier: Apache-2.0
/// \file A client on the operator's host that works during the faults, if the cluster's options ask
/// for it. It keeps containers large and changing, so that snapshots are encoded while they change;
/// the replay of the log checks these writes. And it checks the limits of the tiny types.
/// During an upgrade it calls the type that has several versions.
#pragma once

#include "actors/session/session.hpp"
#include "sim/service/operator/context/operator_context.hpp"
#include "sim/service/operator/requests/raw_calls.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

namespace atomix::sim {

class operator_client {
 public:
  explicit operator_client(operator_context& context);

 private:
  void start();
  /// Calls `act` after `wait`. If the faults have ended by then, it closes the session instead.
  void later(sim_duration wait, std::function<void()> act);
  void send(const resource_name& resource, raw_call call, completion done);
  void write_containers();
  [[nodiscard]] bool has_scores() const;
  void call_scores(std::uint64_t kinds);
  void begin_script();
  void continue_script();
  void check_reply(const raw_call& call, const absl::StatusOr<outcome>& reply);

  operator_context& context_;
  prng rng_;
  std::shared_ptr<actors::session> session_;
  std::uint64_t open_writes_ = 0;
  std::uint64_t script_ = 0;
  session_id script_session_;     // some calls of a script count on what its session holds
  std::vector<index_t> indexes_;  // the log indices of the script's replies
  std::shared_ptr<bool> is_alive_ = std::make_shared<bool>(true);
};

}  // namespace atomix::sim
