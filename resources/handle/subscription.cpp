// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/subscription.hpp"

#include "resources/handle/callback_guard.hpp"
#include "resources/handle/loss_notifier.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/retry_when_full.hpp"

#include "raft/base/check.hpp"
#include "raft/base/planted.hpp"

#include <cstdint>
#include <string>
#include <utility>

namespace atomix {

struct subscription::body : std::enable_shared_from_this<body> {
  std::shared_ptr<invoker> session;
  std::shared_ptr<callback_queue> callbacks;  // of the session
  resource_name resource;
  listen_operations operations;
  event_listener listener;
  listener_id events{};
  listener_id states{};
  promise<void> ready;
  // `cancel` resets the first; any thread may look at the second.
  std::shared_ptr<bool> active = std::make_shared<bool>(true);
  std::weak_ptr<bool> is_active = active;
  // Only the session's thread uses these two.
  bool lost = false;  // with its session, or for lack of one
  std::uint64_t gaps = 0;
  std::shared_ptr<resources::loss_notifier<std::uint64_t>> missed;
  listening missed_listener;

  [[nodiscard]] bool is_cancelled() const { return is_active.expired(); }

  // `has_gap`: events may have been missed before. So they may if the command has to be repeated,
  // because later calls overtake it.
  void listen(bool has_gap) {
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
          if (const auto self = weak.lock()) self->on_reply(reply.status(), has_gap || was_delayed);
        });
  }

  void send_listen(completion done) const {
    session->command(resource, operations.listen(events), std::move(done));
    if (is_cancelled()) unlisten();  // by another thread, whose command may have come first
  }

  void unlisten() const {
    resources::command_with_retry(
        session, resource, operations.unlisten(events), resources::ignore_reply);
  }

  void on_reply(const absl::Status& how, bool has_gap) {
    // No session was opened in time, so no expiry follows that would cause another try.
    if (absl::IsUnavailable(how) && !planted(bug::subscription_gives_up)) lost = true;
    if (!how.ok() || !has_gap) return;
    missed->hold(++gaps);
    missed->lose();
  }

  void on_event(index_t index, std::string_view event) {
    if (operations.is_dismissal && operations.is_dismissal(events, event)) listen(false);
    if (callbacks == nullptr) return notify(index, event);
    callbacks->post([weak = weak_from_this(), index, event = std::string(event)] {
      if (const auto self = weak.lock()) self->notify(index, event);
    });
  }
  void notify(index_t index, std::string_view event) const {
    resources::run_callback(
        {"A listener", resource.name, callbacks.get()}, [&] { listener(index, event); });
  }
  // The listener ends with an expired session, so it is registered again in the next one.
  void on_state(session_state state) {
    if (state == session_state::expired) lost = true;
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
  body_->session = std::move(session);
  body_->resource = std::move(resource);
  body_->operations = std::move(operations);
  body_->listener = std::move(listener);
  const std::weak_ptr<body> weak = body_;
  body_->events =
      body_->session->listen(body_->resource.name, [weak](index_t index, std::string_view event) {
        if (const auto self = weak.lock()) self->on_event(index, event);
      });
  body_->states = body_->session->watch_state([weak](session_state state) {
    if (const auto self = weak.lock()) self->on_state(state);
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
  if (ended == nullptr) return;
  ended->session->forget(ended->events);
  ended->session->forget(ended->states);
  ended->active.reset();
  ended->unlisten();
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

}  // namespace atomix
