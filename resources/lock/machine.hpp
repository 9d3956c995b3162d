// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::lock`: a holder, and a queue of waiting sessions.
///
/// Invariants: while sessions wait there is a holder (except between a session's closing and
/// `settle`); a session holds or waits at most once.
#pragma once

#include "resources/lock/lock.pb.h"
#include "resources/machine/machine.hpp"
#include "resources/machine/temporary.hpp"
#include "resources/machine/versions.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <tuple>

namespace atomix::resources::lock {

class machine {
 public:
  static constexpr std::string_view type_name = "lock";
  using commands = op_list<proto::Acquire, proto::Release, proto::Withdraw, proto::Prune>;
  static constexpr type_version version = 1;
  using added = op_list<added_in<1, proto::Prune>>;
  using read_commands = op_list<proto::Release, proto::Withdraw>;
  using undo = op_list<proto::Release, proto::Withdraw, proto::Prune>;
  using queries = op_list<proto::GetState, proto::Check>;
  using events =
      op_list<proto::Granted, proto::TimedOut, proto::Withdrawn, proto::Released, proto::Deleted>;
  static constexpr bool takes_listeners = false;  // each event is for one waiting session

  void apply(commit_context& c, const proto::Acquire& op);
  void apply(commit_context& c, const proto::Release& op);
  void apply(commit_context& c, const proto::Withdraw& op);
  void apply(commit_context& c, const proto::Prune& op);
  void query(query_context& c, const proto::GetState& op) const;
  void query(query_context& c, const proto::Check& op) const;
  [[nodiscard]] std::optional<holder_view> holder() const;
  [[nodiscard]] bool has_grants() const { return holder_.has_value(); }
  void on_session_closed(commit_context& c, session_id session);
  void on_revoked(commit_context& c, session_id session);
  void settle(commit_context& c);
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);
  [[nodiscard]] bool holds_nothing() const { return !holder_ && waiting_.empty(); }
  [[nodiscard]] bool is_temporary() const { return is_temporary_; }
  [[nodiscard]] static bool asks_for_removal(std::string_view operation);
  auto state() { return fields(holder_, last_token_, waiting_, since<1>(is_temporary_)); }
  void on_loaded();

 private:
  struct waiter {
    session_id session;
    std::uint64_t handle = 0;
    auto state() { return std::tie(session, handle); }
  };
  struct hold {
    waiter by;
    index_t token;
    auto state() { return std::tie(by, token); }
  };
  using queue = std::map<index_t, waiter>;  // by request index, which is the order of arrival

  void grant(commit_context& c, const waiter& to);
  void grant_next(commit_context& c);
  void leave(commit_context& c, queue::iterator request);

  std::optional<hold> holder_;
  index_t last_token_;  // the highest token ever granted
  queue waiting_;
  std::map<session_id, index_t> requests_;  // the waiting request of each session
  bool is_temporary_ = false;
};

}  // namespace atomix::resources::lock
