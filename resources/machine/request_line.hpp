// SPDX-License-Identifier: Apache-2.0
/// \file Requests of sessions in the order of the log: those that wait, or those that were granted.
#pragma once

#include "resources/machine/machine.hpp"
#include "resources/waiting.pb.h"

#include <map>
#include <set>

namespace atomix::resources {

/// A machine with such a line lists these commands first, as far as it has them.
using waiting_commands = op_list<waiting::proto::Withdraw, waiting::proto::Release>;
using waiting_events = op_list<waiting::proto::Ended>;

/// How long a request waits; absent: forever.
using wait_limit_ms = std::optional<std::uint64_t>;

template <class Command>
[[nodiscard]] wait_limit_ms wait_limit_of(const Command& op) {
  return op.has_wait_ms() ? wait_limit_ms{op.wait_ms()} : std::nullopt;
}

/// Answers a request that succeeds at once.
void reply_with_token(commit_context& c);

/// A request is named by the index of its command, which is also the key of its timer.
class request_line {
 public:
  /// Small enough that the events of two full lines fit into one session's queue.
  static constexpr std::size_t requests_max = 40'000;

  struct request {
    session_id session;
    std::uint64_t amount = 0;

    auto state() { return std::tie(session, amount); }
  };
  using ending = waiting::proto::Ended::How;

  /// Answers the current command, which waits in this line, gives up, or is refused because the
  /// line is full.
  void wait(commit_context& c, std::uint64_t amount, wait_limit_ms limit);
  void add(index_t name, const request& added);

  /// Ends a request and notifies its session. Does nothing if there is no such request.
  void end(commit_context& c, index_t name, ending how, index_t token = {});
  void end_all(commit_context& c, ending how, index_t token = {});
  /// Ends a request of the calling session. Returns false if it has none of that name.
  bool withdraw(commit_context& c, index_t name);
  // These two remove requests without notifying their sessions.
  void drop(commit_context& c, index_t name);
  void drop_session(commit_context& c, session_id session);

  [[nodiscard]] bool has(session_id session, index_t name) const {
    return by_session_.contains({session, name});
  }
  [[nodiscard]] const std::map<index_t, request>& all() const { return requests_; }
  [[nodiscard]] std::size_t size() const { return requests_.size(); }
  [[nodiscard]] bool empty() const { return requests_.empty(); }
  /// The sum of the amounts.
  [[nodiscard]] std::uint64_t total() const { return total_; }
  /// Adds the sessions of the first requests: up to one more than the status shows.
  void list_sessions(summary_view& into) const;

  auto state() { return std::tie(requests_); }
  void on_loaded();

 private:
  std::map<index_t, request> requests_;
  std::set<std::pair<session_id, index_t>> by_session_;
  std::uint64_t total_ = 0;
};

}  // namespace atomix::resources
