// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::barrier`: a latch and a meeting, which are independent.
///
/// Invariants: no request waits at an open latch; fewer have arrived than the meeting needs.
#pragma once

#include "resources/barrier/barrier.pb.h"
#include "resources/machine/request_line.hpp"

namespace atomix::resources::barrier {

class machine {
 public:
  static constexpr std::string_view type_name = "atomix.barrier";
  using commands = op_list<
      waiting::proto::Withdraw,
      proto::Wait,
      proto::Meet,
      proto::SetCount,
      proto::CountDown>;
  using undo = op_list<waiting::proto::Withdraw>;
  using read_commands = undo;
  using freeing_commands = op_list<proto::CountDown>;
  using queries = op_list<proto::GetState>;
  using events = waiting_events;

  void apply(commit_context& c, const waiting::proto::Withdraw& op);
  void apply(commit_context& c, const proto::Wait& op);
  void apply(commit_context& c, const proto::Meet& op);
  void apply(commit_context& c, const proto::SetCount& op) { set_count(c, op.count()); }
  void apply(commit_context& c, const proto::CountDown& op);
  void query(query_context& c, const proto::GetState& op) const;

  void on_session_closed(commit_context& c, session_id session);
  void on_revoked(commit_context& c, session_id session) { on_session_closed(c, session); }
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);

  auto state() { return std::tie(count_, at_latch_, arrived_); }

 private:
  void set_count(commit_context& c, std::uint64_t count);
  /// 0 if none has arrived.
  [[nodiscard]] std::uint64_t parties() const;

  std::uint64_t count_ = 1;
  request_line at_latch_;
  request_line arrived_;  // the amount of each is the number of parties
};

}  // namespace atomix::resources::barrier
