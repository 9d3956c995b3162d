// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::barrier`: a latch and a meeting, which are independent.
///
/// Invariants: no request waits at an open latch; fewer have arrived than the meeting needs.
#pragma once

#include "resources/barrier/barrier.pb.h"
#include "resources/machine/request_line.hpp"
#include "resources/machine/versions.hpp"

namespace atomix::resources::barrier {

class machine {
 public:
  static constexpr std::string_view type_name = "atomix.barrier";
  using commands = op_list<
      waiting::proto::Withdraw,
      proto::Wait,
      proto::Meet,
      proto::SetCount,
      proto::CountDown,
      proto::TrySetCount,
      proto::Prune>;
  static constexpr type_version version = 1;
  using added = op_list<added_in<1, proto::TrySetCount, proto::Prune>>;
  using undo = op_list<waiting::proto::Withdraw, proto::Prune>;
  using read_commands = op_list<waiting::proto::Withdraw>;
  using freeing_commands = op_list<proto::CountDown>;
  using queries = op_list<proto::GetState>;
  using events = waiting_events;
  static constexpr bool takes_listeners = false;  // each event is for one waiting session

  void apply(commit_context& c, const waiting::proto::Withdraw& op);
  void apply(commit_context& c, const proto::Wait& op);
  void apply(commit_context& c, const proto::Meet& op);
  void apply(commit_context& c, const proto::SetCount& op) { set_count(c, op.count()); }
  void apply(commit_context& c, const proto::CountDown& op);
  void apply(commit_context& c, const proto::TrySetCount& op);
  void apply(commit_context& c, const proto::Prune& op);
  void query(query_context& c, const proto::GetState& op) const;

  void on_session_closed(commit_context& c, session_id session);
  void on_revoked(commit_context& c, session_id session) { on_session_closed(c, session); }
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);
  void on_upgrade(commit_context& c);

  /// A latch that was used is never removed, because a new one would be closed, and its count could
  /// be set again.
  [[nodiscard]] bool holds_nothing() const {
    return latch_ == latch_use::none && at_latch_.empty() && arrived_.empty();
  }
  [[nodiscard]] bool is_temporary() const { return is_temporary_; }
  [[nodiscard]] static bool asks_for_removal(std::string_view operation);

  [[nodiscard]] std::optional<summary_view> summary() const {
    if (holds_nothing()) return std::nullopt;
    summary_view view{
        .figures = {
            {"count", count_},
            {"waiting", at_latch_.size()},
            {"parties", parties()},
            {"arrived", arrived_.size()}}};
    at_latch_.list_sessions(view);
    arrived_.list_sessions(view);
    return view;
  }
  auto state() { return fields(count_, at_latch_, arrived_, since<1>(latch_, is_temporary_)); }

 private:
  /// Whether the count was ever set or lowered. The numbers are in snapshots.
  enum class latch_use : std::uint8_t {
    none = 0,
    some = 1,
    unknown = 2,  ///< version 0 left it at 1, which is also the count of a new latch
  };

  void set_count(commit_context& c, std::uint64_t count);
  /// The size of the current meeting; 0 if no request has arrived.
  [[nodiscard]] std::uint64_t parties() const;

  std::uint64_t count_ = 1;
  request_line at_latch_;
  request_line arrived_;  // the amount of each is the number of parties
  latch_use latch_ = latch_use::none;
  bool is_temporary_ = false;
};

}  // namespace atomix::resources::barrier
