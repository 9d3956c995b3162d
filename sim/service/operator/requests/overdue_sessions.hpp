// SPDX-License-Identifier: Apache-2.0
/// \file Sessions without a client that become overdue together. A session is overdue when a second
/// change of leader has extended its deadline, and it has stayed silent beyond the first extension.
#pragma once

#include "sim/service/operator/requests/admin_client.hpp"

#include <memory>
#include <vector>

namespace atomix::sim {

class overdue_sessions {
 public:
  /// How many election timeouts a `late_keep_alive` needs.
  static constexpr std::uint64_t timeouts_needed = 10;

  /// Opens the sessions at the leader, and asks for two transfers. Some sessions then send a
  /// request just when they are overdue. Does nothing after the end of `f`. Requires: there is a
  /// leader.
  overdue_sessions(operator_context& context, admin_client& admin, const fault& f);
  overdue_sessions(const overdue_sessions&) = delete;
  overdue_sessions& operator=(const overdue_sessions&) = delete;

  /// Checks that the log closes no session before it is due. With `were_undisturbed`, no other
  /// fault has delayed the leader, so it must have closed the silent ones.
  void check(bool were_undisturbed) const;

 private:
  enum class word : std::uint8_t { none, keep_alive, command };
  struct silent_session {
    word sends = word::none;
    session_id id = {};
    std::unique_ptr<actors::member_connection> connection = nullptr;
  };

  void at(sim_time when, std::function<void()> act);
  void hand_over();
  void await_due_time();
  void hold_requests();
  void speak(const silent_session& one) const;
  /// Returns the committed entry that closes the session or else null, and when the session is due
  /// then.
  [[nodiscard]] std::pair<const raft::entry*, log_time> fate_of(session_id session) const;

  operator_context& context_;
  admin_client& admin_;
  const fault fault_;
  const sim_duration unit_ = context_.cluster.election_timeout();
  const std::uint64_t timeout_ms_ = 6 * unit_ / millisecond;
  const sim_time end_ = context_.world.now() + fault_.duration;
  std::vector<silent_session> sessions_;
  bool are_overdue_ = false;
};

}  // namespace atomix::sim
