// SPDX-License-Identifier: Apache-2.0
#include "actors/session/live_session.hpp"

#include "actors/session/complete_call.hpp"
#include "actors/session/withdrawable.hpp"

#include "resources/session.pb.h"

#include "instrumentation/constant.hpp"
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

constexpr std::uint64_t events_acknowledged_together = 1'000;
// Without the cluster's answer to a close, the session ends by its timeout.
constexpr std::uint64_t close_ms_max = 1000;

}  // namespace

void live_session::add(session_call&& call, std::uint64_t now) {
  const session_options& limits = mailbox_.options();
  const auto bytes = call.bytes();
  if (is_closing()) return complete_call(call.done, session_has_ended());
  if (call.is_withdrawable && as_withdrawn(call.done) != nullptr) {
    return complete_call(
        call.done, absl::CancelledError("the call was withdrawn before it was sent"));
  }
  if (bytes > limits.operation_bytes_max) {
    return complete_call(
        call.done,
        absl::InvalidArgumentError(
            absl::Substitute(
                "an operation of $0 bytes exceeds the limit of $1: store large things elsewhere "
                "and keep their place here",
                bytes,
                limits.operation_bytes_max)));
  }
  if (call_count() >= limits.outstanding_max
      || calls_.bytes() + bytes > limits.outstanding_bytes_max)
    return complete_call(call.done, too_many_calls(limits));
  auto* const out = link_.is_attached() && !holds_calls_ ? &link_.out() : nullptr;
  if (call.is_query) return calls_.add_query(std::move(call), now, out);
  calls_.add_command(std::move(call), order_.acknowledge(), now, out);
}

void live_session::reattach(std::uint64_t now) {
  link_.attach(now);
  auto* request = link_.out().add().mutable_attach();
  request->set_session(id_.value());
  request->set_next_sequence(calls_.first_unanswered());
  request->set_events_seen(order_.last_delivered());
  request->set_attempt(++attach_attempts_);
  lease_.stop_waiting();
  send_keep_alive(now);  // asks, through the log, whether the session is still open
  // Send these in a frame of their own. Large calls may follow in this turn, and the server handles
  // no keep-alive before it has the whole frame with the attach.
  link_.flush(now);
  // The calls may be what makes the leader slow. Then they must not delay the renewal once more.
  holds_calls_ = link_.is_leader_slow(now) && !is_closing();
  holds_calls_ ? calls_.restart_timers(now) : send_calls(now);
}

void live_session::send_calls(std::uint64_t now) {
  holds_calls_ = false;
  calls_.resend_all(now, link_.out());
  if (is_closing()) send_close();  // last, so that calls made before `close` take effect first
}

void live_session::begin_close(std::uint64_t now) {
  if (is_closing()) return;
  close_deadline_ms_ = now + close_ms_max;
  if (link_.is_attached()) holds_calls_ ? send_calls(now) : send_close();
}

void live_session::send_keep_alive(std::uint64_t now) {
  lease_.on_keep_alive(now);
  log::Entry entry;
  auto* keep_alive = entry.mutable_keep_alive();
  keep_alive->set_session(id_.value());
  keep_alive->set_replies_seen(calls_.last_completed());
  keep_alive->set_events_seen(order_.acknowledge());
  keep_alive->set_sent_ms(now);
  auto* request = link_.ahead().add().mutable_keep_alive();
  request->set_session(id_.value());
  request->set_entry(entry.SerializeAsString());
}

void live_session::send_close() {
  log::Entry entry;
  entry.mutable_close_session()->set_session(id_.value());
  auto* request = link_.out().add().mutable_close_session();
  request->set_session(id_.value());
  request->set_entry(entry.SerializeAsString());
}

bool live_session::on_response(wire::Response& response, std::uint64_t now) {
  const auto is_ours = [this](const auto& body) {
    return body.session() == id_.value();
  };
  // A body that is absent names session 0, which is never ours.
  if (is_ours(response.event())) {
    calls_.observe(index_t{response.event().index()});
    order_.add(*response.mutable_event());
  } else if (is_ours(response.session_kept())) {
    on_kept(response.session_kept(), now);
  } else if (is_ours(response.out_of_order())) {
    // A completed command cannot be sent again, so reattach to agree on the sequence numbers.
    // That also repeats a close, which the server may have dropped with the commands.
    if (is_closing() || !calls_.resend_from(response.out_of_order().expected(), link_.out()))
      reattach(now);
  } else if (is_ours(response.acknowledge())) {
    is_acknowledgement_awaited_ = true;
  } else if (is_ours(response.session_gone())) {
    if (response.session_gone().by_administrator())
      mailbox_.record_closed({id_, link_.server(), link_.relayed_to()});
    order_.deliver(calls_, mailbox_);  // what the cluster did before the end still counts
    return false;
  }
  return true;
}

void live_session::on_reply(const net::command_reply& reply, std::uint64_t now) {
  if (reply.session == id_.value()) calls_.on_reply(reply, now);
}

void live_session::on_reply(const net::query_reply& reply, std::uint64_t now) {
  // A former leader sends no events, so its answer may be ahead of them. The query is sent again.
  if (!link_.is_attached()) return;
  auto answer = calls_.on_reply(reply, now);
  if (!answer) return;
  order_.add(*std::move(answer));
  order_.deliver(calls_, mailbox_);
}

void live_session::on_kept(const wire::SessionKept& kept, std::uint64_t now) {
  link_.on_session_confirmed();
  lease_.on_confirmed(planted(bug::lease_from_last_keep_alive) ? now : kept.sent_ms());
  link_.on_renewal(kept.sent_ms(), lease_.expiry_ms(), now);
  if (deadline_ != nullptr && !deadline_->extend(lease_.expiry_ms())) return;
  // A late answer from a former leader does not make the session usable.
  if (!link_.is_attached()) return;
  mailbox_.set_state(session_state::connected, id_);
  if (holds_calls_) send_calls(now);
  // Earlier events have arrived by now, unless they were lost. Nothing else reveals the loss of a
  // last event, such as the grant of a lock.
  if (order_.has_events(kept.last_event())) return;
  sometimes(probe::event_missed);
  reattach(now);
}

void live_session::deliver(std::uint64_t now, const std::function<void()>& on_handled) {
  const auto& callbacks = mailbox_.options().callbacks;
  order_.deliver(calls_, mailbox_);
  order_.mark_handled_after(callbacks);
  if (std::exchange(is_acknowledgement_awaited_, false)) run_on(callbacks, on_handled);
  acknowledge_events(
      drawn(constant::events_acknowledged_together, events_acknowledged_together), now);
}

void live_session::acknowledge_events(std::uint64_t count_min, std::uint64_t now) {
  if (link_.is_attached() && order_.unacknowledged() >= count_min) send_keep_alive(now);
}

void live_session::resend_overdue(std::uint64_t now) {
  if (!link_.is_attached()) return;
  if (now >= calls_resend_due_ms()) {
    sometimes(probe::calls_sent_again);
    reattach(now);
  } else if (now >= lease_.resend_due_ms()) {
    sometimes(probe::keep_alive_sent_again);
    reattach(now);
  } else if (now >= lease_.keep_alive_due_ms()) {
    send_keep_alive(now);
  }
}

void live_session::discard_held(const absl::Status& error) {
  calls_.discard_held_replies();
  order_.replace_held_answers(error);
}

void live_session::complete_held() {
  calls_.complete_held_replies();
  order_.complete_held_answers();
}

void live_session::abort(const absl::Status& why) {
  discard_held(why);
  calls_.fail_unanswered(why);
  order_.complete_held_answers();
}

std::uint64_t live_session::calls_resend_due_ms() const {
  const std::uint64_t since = calls_.waiting_since_ms();
  return since == no_deadline ? no_deadline
                              : since + std::max(resend_after_ms, 2 * link_.answer_timeout_ms());
}

std::uint64_t live_session::deadline_ms() const {
  const std::uint64_t end = std::min(expiry_ms(), close_deadline_ms_);
  if (!link_.is_attached()) return end;
  return std::min({end, calls_resend_due_ms(), lease_.resend_due_ms(), lease_.keep_alive_due_ms()});
}

}  // namespace atomix::actors
