// SPDX-License-Identifier: Apache-2.0
/// \file Sends the operator's requests to the gateway of a replica, as `atomix::client` does, and
/// checks each answer.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"
#include "sim/service/operator/requests/admin_answers.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace atomix::sim {

/// The answer to a request. None: the server or the connection has ended, so the outcome is
/// unknown.
using admin_outcome = std::optional<admin_answer>;

class admin_client {
 public:
  using listener = std::function<void(const admin_outcome&)>;

  explicit admin_client(operator_context& context) : context_(context) {}

  /// Calls `done` once, in a later event. Requires: the replica runs.
  void ask(std::size_t replica, const admin_request& request, listener done = nullptr);
  void stepped(const core_step& step);

  // These let the world run.
  /// Asks, and waits for the answer. Returns none if there is none after `limit`.
  admin_outcome ask_and_wait(std::size_t replica, const admin_request& request, sim_duration limit);
  /// After the faults, each healed replica must answer all that it was asked.
  void await_answers();

 private:
  /// A node's state after its last step.
  struct node_view {
    raft::status status;
    process_id process;  // the one that has made the last step
    raft::entry_id configured_by;
    raft::configuration members;
    bool has_just_won = false;   // its last step has made it the leader
    bool is_new_leader = false;  // it has committed nothing since it has won
  };
  struct open_request {
    std::size_t replica = 0;
    node_id node;
    process_id server;
    admin_request request;
    listener done;
    std::vector<server_state> states;
    std::unique_ptr<actors::member_connection> connection;
  };

  [[nodiscard]] std::optional<std::string> name_in(const node_view& view, node_id node) const;
  [[nodiscard]] upgrade_standing upgrade_in(const raft::configuration& c) const;
  [[nodiscard]] std::string fault_of(const open_request& open, const admin_answer& answer) const;
  void note_state(open_request& open);
  [[nodiscard]] bool is_server_alive(const open_request& open) const;
  void check(const open_request& open, const admin_answer& answer) const;
  void finish(std::uint64_t number, const admin_outcome& outcome);

  operator_context& context_;
  std::map<node_id, node_view> views_;
  std::map<std::uint64_t, open_request> open_;
  std::uint64_t requests_ = 0;
};

}  // namespace atomix::sim
