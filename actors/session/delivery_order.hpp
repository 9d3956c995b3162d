// SPDX-License-Identifier: Apache-2.0
/// \file Gives replies, events and answers to queries to the user in the order of the log, and
/// counts the events that may be acknowledged.
#pragma once

#include "actors/session/pending_calls.hpp"
#include "actors/session/session_mailbox.hpp"

#include <atomic>

namespace atomix::actors {

/// An event is delivered, then handled (all its callbacks have returned), then acknowledged. The
/// cluster keeps it until then, and ends a session that leaves too many unacknowledged.
class delivery_order {
 public:
  /// Ignores a repeated event.
  void add(wire::Event& event);
  void add(answered_query&& answer) { answers_.push_back(std::move(answer)); }
  /// Runs the completions and listeners of everything that is next in log order.
  void deliver(pending_calls& calls, const session_mailbox& listeners);

  /// Marks the events delivered so far as handled once `callbacks` has run what is queued now.
  void mark_handled_after(const std::shared_ptr<callback_queue>& callbacks);
  /// Marks the handled events as acknowledged, and returns the number of the last one, to be sent.
  [[nodiscard]] std::uint64_t acknowledge();
  [[nodiscard]] std::uint64_t unacknowledged() const { return *handled_ - acknowledged_; }

  // These two are called at the end of the session.
  void replace_held_answers(const absl::Status& error);
  void complete_held_answers();

  [[nodiscard]] std::uint64_t last_delivered() const { return delivered_; }
  /// Whether all events up to the number `last` have arrived, delivered or not.
  [[nodiscard]] bool has_events(std::uint64_t last) const;
  [[nodiscard]] std::size_t held_answers() const { return answers_.size(); }

 private:
  struct held_event {
    index_t index;
    std::uint64_t after_sequence = 0;
    std::string resource;
    std::string content;
  };

  [[nodiscard]] bool deliver_next(pending_calls& calls, const session_mailbox& listeners);
  [[nodiscard]] bool deliver_answer();

  std::uint64_t delivered_ = 0;
  std::uint64_t marked_ = 0;  // becomes `handled_` on the thread of the callbacks
  std::shared_ptr<std::atomic<std::uint64_t>> handled_ =
      std::make_shared<std::atomic<std::uint64_t>>(0);
  std::uint64_t acknowledged_ = 0;
  std::deque<answered_query> answers_;
  std::map<std::uint64_t, held_event> events_;  // by number; all after `delivered_`
};

}  // namespace atomix::actors
