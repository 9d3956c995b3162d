// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/subscription.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/deletion_notice.hpp"
#include "resources/handle/denial_notice.hpp"
#include "resources/handle/loss_notifier.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/retry_when_full.hpp"

#include "instrumentation/planted.hpp"
#include "raft/base/check.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

namespace atomix {
namespace {

constexpr std::chrono::milliseconds first_pause{250};
constexpr std::chrono::milliseconds longest_pause{4'000};

}  // namespace

struct subscription::body : std::enable_shared_from_this<body> {
  std::shared_ptr<invoker> session;
  std::shared_ptr<callback_queue> callbacks;  // of the session
  resource_name resource;
  listen_operations operations;
  event_listener listener;
  listener_id events{};
  listener_id states{};
  // Listens for the notice of a deletion; none: the machine sends a dismissal.
  listener_id notices{};
  promise<void> ready;
  std::atomic<bool> has_ended = false;
  std::atomic<session_state> state_of_session = session_state::connecting;
  std::atomic<std::uint64_t> registrations = 0;  // that were begun
  // Only the session's thread uses these four.
  std::chrono::milliseconds pause = first_pause;  // before a refused registration is repeated
  index_t registered_at;                          // none: it is not registered
  bool lost = false;  // the registration ended with its session, or there was no session
  std::uint64_t gaps = 0;
  std::shared_ptr<resources::loss_notifier<std::uint64_t>> missed;
  listening missed_listener;
  std::shared_ptr<resources::loss_notifier<index_t>> deleted;
  listening deleted_listener;
  listener_id denials{};
  std::shared_ptr<resources::loss_notifier<absl::Status>> denied;
  listening denied_listener;

  [[nodiscard]] bool is_cancelled() const { return has_ended; }

  void end() {
    if (has_ended.exchange(true)) return;
    session->forget(events);
    session->forget(states);
    if (!notices.is_none()) session->forget(notices);
    session->forget(denials);
    unlisten();
  }

  void deny(const absl::Status& why) {
    if (is_cancelled()) return;
    if (!operations.needs_write || !planted(bug::denied_worker_keeps_task)) end();
    denied->hold(why);
    denied->lose();
  }

  // Registers the listener. `has_gap` says that events may have been missed before. They may also
  // be missed if the command has to be repeated, because later calls overtake it.
  void listen(bool has_gap) {
    ++registrations;
    const auto tries = std::make_shared<std::uint64_t>(0);
    const std::weak_ptr<body> weak = weak_from_this();
    resources::call_with_retry(
        session,
        [weak, tries](invoker& /*by*/, completion done) {
          const auto self = weak.lock();
          if (!self || self->is_cancelled()) return done(absl::CancelledError());
          ++*tries;
          self->send_listen(std::move(done));
        },
        [weak, tries, has_gap, first = ready](const absl::StatusOr<outcome>& reply) {
          first.set(reply.status());
          const bool was_delayed = *tries > 1 && !planted(bug::delayed_listener_not_told);
          if (const auto self = weak.lock()) self->on_reply(reply, has_gap || was_delayed);
        });
  }

  void send_listen(completion done) const {
    session->command(resource, operations.listen(events), std::move(done));
    // Another thread has cancelled, and its command may have come first.
    if (is_cancelled()) unlisten();
  }

  void unlisten() const {
    resources::command_with_retry(
        session, resource, operations.unlisten(events), resources::ignore_reply);
  }

  void on_reply(const absl::StatusOr<outcome>& reply, bool has_gap) {
    if (!reply.ok()) return on_refusal(reply.status());
    registered_at = reply->index;
    pause = first_pause;
    if (!has_gap) return;
    missed->hold(++gaps);
    missed->lose();
  }

  // Each error leads to another try or ends the subscription, so that it is never deaf in silence.
  void on_refusal(const absl::Status& why) {
    if (absl::IsPermissionDenied(why)) return deny(why);
    // A client refuses calls as soon as it begins to close, before its state says so.
    if (is_cancelled() || why == resources::session_has_ended()) return;
    const session_state now = state_of_session;
    const bool has_session = now == session_state::connected || now == session_state::suspended;
    // If no session was opened in time, no expiry follows that would cause another try.
    if ((!has_session || resources::is_without_session(why))
        && !planted(bug::subscription_gives_up))
      lost = true;
    if (!has_session) return;
    const bool may_pass = resources::is_outage(why) || absl::IsResourceExhausted(why);
    if (may_pass) return listen_later();
    deny(why);
  }

  // A registration in the next session may come first.
  void listen_later() {
    session->call_after(pause, [weak = weak_from_this(), refused = registrations.load()] {
      const auto self = weak.lock();
      if (!self || self->registrations != refused) return;
      self->lost = false;
      self->listen(true);
    });
    pause = std::min(2 * pause, longest_pause);
  }

  void on_event(index_t index, std::string_view event) {
    if (operations.is_dismissal && operations.is_dismissal(events, event)) listen(false);
    if (callbacks == nullptr) return notify(index, event);
    callbacks->post([weak = weak_from_this(), index, event = std::string(event)] {
      if (const auto self = weak.lock()) self->notify(index, event);
    });
  }
  // An earlier deletion concerns other listeners of the session.
  void on_notice(index_t index) {
    if (registered_at.is_none() || index < registered_at || planted(bug::deletion_not_told)) return;
    end();
    deleted->hold(index);
    deleted->lose();
  }
  void on_denial(index_t index, const resources::denial_notice& notice) {
    if (registered_at.is_none() || index < registered_at) return;
    if (operations.needs_write || !notice.may_read) deny(notice.error());
  }
  void notify(index_t index, std::string_view event) const {
    resources::run_callback(
        {"A listener", resource.name, callbacks.get()}, [&] { listener(index, event); });
  }
  // The listener ends with an expired session, so it is registered again in the next one.
  void on_state(session_state state) {
    state_of_session = state;
    if (state == session_state::expired) {
      lost = true;
      registered_at = {};
    }
    if (state != session_state::connected || !lost) return;
    lost = false;
    listen(true);
  }
};

subscription::subscription(
    std::shared_ptr<invoker> session,
    resource_name resource,
    listen_operations operations,
    event_listener listener)
    : body_(std::make_shared<body>()) {
  body_->callbacks = session->callbacks();
  body_->ready = promise<void>{body_->callbacks};
  body_->missed = std::make_shared<resources::loss_notifier<std::uint64_t>>(
      body_->callbacks, resource.name, "An on_missed listener");
  body_->deleted = std::make_shared<resources::loss_notifier<index_t>>(
      body_->callbacks, resource.name, "An on_deleted listener");
  body_->denied = std::make_shared<resources::loss_notifier<absl::Status>>(
      body_->callbacks, resource.name, "An on_denied listener");
  body_->session = std::move(session);
  body_->resource = std::move(resource);
  body_->operations = std::move(operations);
  body_->listener = resources::kept_off_loop(body_->callbacks, std::move(listener));
  const std::weak_ptr<body> weak = body_;
  if (!body_->operations.is_dismissal) {
    body_->notices = body_->session->listen(
        resources::deletion_notices_of(body_->resource.name), [weak](index_t at, std::string_view) {
          if (const auto self = weak.lock()) self->on_notice(at);
        });
  }
  body_->events =
      body_->session->listen(body_->resource.name, [weak](index_t index, std::string_view event) {
        if (const auto self = weak.lock()) self->on_event(index, event);
      });
  body_->states = body_->session->watch_state([weak](session_state state) {
    if (const auto self = weak.lock()) self->on_state(state);
  });
  body_->denials = body_->session->listen(
      resources::denial_notices_of(body_->resource.name), [weak](index_t at, std::string_view e) {
        if (const auto self = weak.lock()) self->on_denial(at, resources::denial_notice::decode(e));
      });
  body_->listen(false);  // last: if the session expires under this command, `on_state` sees that
}

subscription& subscription::operator=(subscription&& other) noexcept {
  if (this == &other) return *this;
  cancel();
  body_ = std::move(other.body_);
  return *this;
}

void subscription::cancel() {
  const std::shared_ptr<body> ended = std::move(body_);
  body_ = nullptr;
  if (ended != nullptr) ended->end();
}

bool subscription::is_active() const {
  return body_ != nullptr && !body_->is_cancelled()
         && body_->state_of_session != session_state::closed;
}

future<void> subscription::ready() const {
  ATOMIX_CHECK(body_ != nullptr, "only an active subscription becomes ready");
  return body_->ready.get_future();
}

void subscription::on_missed(std::function<void()> listener) const {
  ATOMIX_CHECK(body_ != nullptr, "only an active subscription misses events");
  body_->missed_listener =
      body_->missed->listen([listener = std::move(listener)](std::uint64_t) { listener(); });
}

void subscription::on_deleted(std::function<void()> listener) const {
  ATOMIX_CHECK(body_ != nullptr, "only an active subscription learns of a deletion");
  body_->deleted_listener =
      body_->deleted->listen([listener = std::move(listener)](index_t) { listener(); });
}

void subscription::on_denied(std::function<void(const absl::Status&)> listener) const {
  ATOMIX_CHECK(body_ != nullptr, "only an active subscription learns of a denial");
  body_->denied_listener = body_->denied->listen(std::move(listener));
}

}  // namespace atomix
