// SPDX-License-Identifier: Apache-2.0
/// \file One client of an audit: its process, its session, what it was told of that session, and
/// what was done to it in the present round.
#pragma once

#include "actors/session/session.hpp"
#include "sim/operator/audits/counting_invoker.hpp"
#include "sim/operator/audits/delayed_callbacks.hpp"
#include "sim/operator/context/operator_context.hpp"

#include "resources/access/access.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::sim {

struct audit_client_setup {
  std::string name;  ///< its label and, with TLS, its principal
  host_id host = 0;
  bool has_tls = false;
  std::optional<sim_duration> callback_delay = {};  ///< none: callbacks run on the event loop
  actors::session_options options = {};
};

struct told_state {
  sim_time at = 0;
  session_state state = session_state::connecting;
};

class audit_client {
 public:
  audit_client(operator_context& context, audit_client_setup setup);
  audit_client(const audit_client&) = delete;
  audit_client& operator=(const audit_client&) = delete;
  ~audit_client() { end(); }

  /// Kills its process. Its handles may live on.
  void end();

  [[nodiscard]] const std::string& name() const { return setup_.name; }
  [[nodiscard]] host_id host() const { return setup_.host; }
  [[nodiscard]] process_id id() const { return process_.id(); }
  [[nodiscard]] const actors::session_options& options() const { return setup_.options; }
  [[nodiscard]] sim_duration timeout() const { return options().timeout_ms * millisecond; }
  [[nodiscard]] net::transport& network() const { return *port_; }
  /// For handles.
  [[nodiscard]] std::shared_ptr<invoker> session() const { return counted_; }
  [[nodiscard]] actors::session& link() const { return *session_; }

  /// As by a callback that takes long. Nothing happens if callbacks run on the event loop.
  void block_callbacks(bool is_blocked) const {
    if (!queues_.empty()) queues_.front()->set_blocked(is_blocked);
  }
  /// No command waits for its answer, and no callback for its turn.
  [[nodiscard]] bool is_idle() const;
  [[nodiscard]] std::uint64_t commands() const { return counted_->commands(); }
  /// By `on_state_change`, in this round. The first one is the last of the round before.
  [[nodiscard]] const std::vector<told_state>& told() const { return told_; }
  [[nodiscard]] const cluster_leader& told_leader() const { return told_leader_; }

  // What is done to it. Each fact holds until the next round, unless it says otherwise.
  void begin_round();
  /// A fault separates it from the leader.
  void note_outage() { has_outage_ = true; }
  /// An administrator closes its session.
  void note_expulsion() { is_expelled_ = true; }
  /// Lasts.
  void note_close() { is_closed_ = true; }
  /// Lasts. Its rule for the shared resources changes.
  void note_level(access_level level);

  [[nodiscard]] bool has_outage() const { return has_outage_; }
  [[nodiscard]] bool is_expelled() const { return is_expelled_; }
  [[nodiscard]] bool is_closed() const { return is_closed_; }
  [[nodiscard]] bool is_new() const { return is_new_; }
  /// Sessions that have expired in this round, as the event loop knows.
  [[nodiscard]] unsigned expiries() const { return expiries_; }
  [[nodiscard]] bool has_lost_session() const { return expiries_ != 0 || is_closed_; }
  [[nodiscard]] bool lacks(access_level level) const { return level_ < level; }
  /// At some time of this round.
  [[nodiscard]] bool has_lacked(access_level level) const { return lowest_level_ < level; }

 private:
  audit_client_setup setup_;
  process process_;
  std::unique_ptr<endpoint> port_;
  std::vector<std::shared_ptr<delayed_callbacks>> queues_;
  std::vector<told_state> told_;
  cluster_leader told_leader_;
  unsigned expiries_ = 0;
  access_level level_ = access_level::write;
  access_level lowest_level_ = access_level::write;
  bool has_outage_ = false;
  bool is_expelled_ = false;
  bool is_closed_ = false;
  bool is_new_ = true;
  bool has_ended_ = false;
  std::shared_ptr<actors::session> session_;
  std::shared_ptr<counting_invoker> counted_;
  listening of_leader_;
};

}  // namespace atomix::sim
