// SPDX-License-Identifier: Apache-2.0
/// \file One session that the cluster has opened: what it sends to the leader, and what it does
/// with the responses.
#pragma once

#include "actors/session/delivery_order.hpp"
#include "actors/session/link/leader_link.hpp"
#include "actors/session/pending_calls.hpp"
#include "actors/session/session_lease.hpp"

namespace atomix::actors {

class live_session {
 public:
  /// `link` and `mailbox` outlive the session. For `own_after` see `pending_calls`.
  live_session(
      session_id id,
      session_lease lease,
      leader_link& link,
      session_mailbox& mailbox,
      index_t own_after = {})
      : id_(id),
        lease_(lease),
        deadline_(mailbox.begin_session(lease.expiry_ms())),
        link_(link),
        mailbox_(mailbox),
        calls_(id, own_after) {}

  /// Sends the call, now or when the session is attached. Refuses it if it exceeds a limit.
  void add(session_call&& call, std::uint64_t now);
  /// Announces the session to the connected server, and sends everything that has no answer.
  void reattach(std::uint64_t now);
  void begin_close(std::uint64_t now);

  /// Handles a response. Returns false if the cluster has ended the session.
  [[nodiscard]] bool on_response(wire::Response& response, std::uint64_t now);
  void on_reply(const net::command_reply& reply, std::uint64_t now);
  void on_reply(const net::query_reply& reply, std::uint64_t now);
  /// Delivers replies and events; call it after each batch of responses. If another client waits
  /// for our acknowledgement, `on_handled` runs after the callbacks of the delivered events.
  void deliver(std::uint64_t now, const std::function<void()>& on_handled);
  /// Sends a keep-alive if at least `count_min` handled events are not acknowledged.
  void acknowledge_events(std::uint64_t count_min, std::uint64_t now);
  /// Restarts the timers of the calls when a part of a large message was sent or has arrived,
  /// because they wait behind it.
  void on_progress(std::uint64_t now) { calls_.on_progress(now); }
  /// Reattaches if answers are overdue, else sends a keep-alive if one is due.
  void resend_overdue(std::uint64_t now);

  /// Invalidates the session's grants. Call it first when the session ends.
  void end_grants() {
    if (deadline_ != nullptr) deadline_->end();
  }
  // To end the session, call `complete_held` and then `fail_unanswered`, or only `abort`.
  /// Call this before `complete_held` if answers that were held back for ordering are too old to be
  /// trusted.
  void discard_held(const absl::Status& error);
  void complete_held();
  void fail_unanswered(const absl::Status& why) { calls_.fail_unanswered(why); }
  void abort(const absl::Status& why);

  /// Records that a query at another member has seen the state at this index.
  void observe(index_t index) { calls_.observe(index); }

  [[nodiscard]] std::uint64_t last_event() const { return order_.last_delivered(); }
  [[nodiscard]] session_id id() const { return id_; }
  [[nodiscard]] std::size_t call_count() const { return calls_.count() + order_.held_answers(); }
  [[nodiscard]] const pending_calls& calls() const { return calls_; }
  /// When the session expires by this client's clock. 0 once any thread has seen the deadline pass,
  /// even if a keep-alive was confirmed since.
  [[nodiscard]] std::uint64_t expiry_ms() const {
    return deadline_ != nullptr && deadline_->was_seen_passed() ? 0 : lease_.expiry_ms();
  }
  [[nodiscard]] std::uint64_t close_deadline_ms() const { return close_deadline_ms_; }
  /// The earliest of `expiry_ms`, `close_deadline_ms` and the times for `resend_overdue`.
  [[nodiscard]] std::uint64_t deadline_ms() const;

 private:
  [[nodiscard]] bool is_closing() const { return close_deadline_ms_ != no_deadline; }
  [[nodiscard]] std::uint64_t calls_resend_due_ms() const;
  void send_keep_alive(std::uint64_t now);
  void send_calls(std::uint64_t now);
  void send_close();
  void on_kept(const wire::SessionKept& kept, std::uint64_t now);

  const session_id id_;
  session_lease lease_;
  const std::shared_ptr<grant_deadline> deadline_;  // follows `lease_`; null without a clock
  leader_link& link_;
  session_mailbox& mailbox_;
  pending_calls calls_;
  delivery_order order_;
  std::uint64_t attach_attempts_ = 0;
  std::uint64_t close_deadline_ms_ = no_deadline;
  bool holds_calls_ = false;  // until a keep-alive is confirmed
  bool is_acknowledgement_awaited_ = false;
};

}  // namespace atomix::actors
