// SPDX-License-Identifier: Apache-2.0
/// \file The base of machines that grant permits strictly in request order.
#pragma once

#include "resources/machine/request_line.hpp"

namespace atomix::resources {

/// Invariant: the first request that waits does not fit (except between a session's closing and
/// `settle`).
class permit_pool {
 public:
  static constexpr std::uint64_t permits_max = 1'000'000'000;
  using events = waiting_events;
  static constexpr bool takes_listeners = false;  // each event is for one waiting session
  using read_commands = waiting_commands;

  void apply(commit_context& c, const waiting::proto::Withdraw& op);
  void apply(commit_context& c, const waiting::proto::Release& op);
  void query(query_context& c, const waiting::proto::Check& op) const;

  void on_session_closed(commit_context& c, session_id session);
  /// A holder keeps its permits: it may be in the middle of its work.
  void on_revoked(commit_context& c, session_id session) { waiting_.drop_session(c, session); }
  /// Grants the waiting requests, in order, as long as they fit.
  void settle(commit_context& c);
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);
  [[nodiscard]] bool has_grants() const { return !held_.empty(); }

  auto state() { return std::tie(permits_, held_, waiting_); }

 protected:
  explicit permit_pool(std::uint64_t permits) : permits_(permits) {}

  /// Requires: `amount` is at most `permits_max`.
  void acquire(commit_context& c, std::uint64_t amount, wait_limit_ms limit);
  /// Changes the total. Holders keep their permits, and waiting requests that are now too large
  /// end.
  void resize(commit_context& c, std::uint64_t permits);
  /// Whether a request exceeds the total, so that it would block all later ones. With a total of 0,
  /// all requests wait.
  [[nodiscard]] bool is_too_large(std::uint64_t amount) const {
    return permits_ != 0 && amount > permits_;
  }

  [[nodiscard]] std::uint64_t permit_count() const { return permits_; }
  [[nodiscard]] const request_line& grants() const { return held_; }
  [[nodiscard]] std::size_t waiting_count() const { return waiting_.size(); }

 private:
  [[nodiscard]] bool fits(std::uint64_t amount) const;

  std::uint64_t permits_;
  request_line held_;
  request_line waiting_;
};

}  // namespace atomix::resources
