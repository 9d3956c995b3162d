// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/subscription.hpp"

#include "resources/handle/loss_notifier.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/retry_when_full.hpp"

#include "raft/base/check.hpp"

#include <cstdint>
#include <string>
#include <utility>

namespace atomix {

struct subscription::body : std::enable_shared_from_this<body> {
  std::shared_ptr<invoker> session;
  resource_name resource;
  listen_operations operations;
  event_listener listener;
  listener_id events{};
  listener_id states{};
  promise<void> ready;
  // Only the session's thread uses these two.
  bool lost = false;  // with its session
  std::uint64_t gaps = 0;
  std::shared_ptr<resources::loss_notifier<std::uint64_t>> missed;
  listening missed_listener;

  template <class Done>
  void listen(const Done& done) const {
    resources::command_with_retry(
        session, resource, operations.listen(events), [done](const absl::StatusOr<outcome>& reply) {
          done(reply.status());
        });
  }
  void on_event(index_t index, std::string_view event) {
    const auto callbacks = session->callbacks();
    if (callbacks == nullptr) return listener(index, event);
    callbacks->post([weak = weak_from_this(), index, event = std::string(event)] {
      if (const auto self = weak.lock()) self->listener(index, event);
    });
  }
  // The listener ends with an expired session, so it is registered again in the next one.
  void on_state(session_state state) {
    if (state == session_state::expired) lost = true;
    if (state != session_state::connected || !lost) return;
    lost = false;
    listen([weak = weak_from_this()](const absl::Status& listens) {
      const auto self = weak.lock();
      if (!self || !listens.ok()) return;
      self->missed->hold(++self->gaps);
      self->missed->lose();
    });
  }
};

subscription::subscription(
    std::shared_ptr<invoker> session,
    resource_name resource,
    listen_operations operations,
    event_listener listener)
    : body_(std::make_shared<body>()) {
  body_->ready = promise<void>{session->callbacks()};
  body_->missed = std::make_shared<resources::loss_notifier<std::uint64_t>>(session->callbacks());
  body_->session = std::move(session);
  body_->resource = std::move(resource);
  body_->operations = std::move(operations);
  body_->listener = std::move(listener);
  const std::weak_ptr<body> weak = body_;
  body_->events =
      body_->session->listen(body_->resource.name, [weak](index_t index, std::string_view event) {
        if (const auto self = weak.lock()) self->on_event(index, event);
      });
  body_->listen([ready = body_->ready](const absl::Status& listens) { ready.set(listens); });
  body_->states = body_->session->watch_state([weak](session_state state) {
    if (const auto self = weak.lock()) self->on_state(state);
  });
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
  resources::command_with_retry(
      ended->session,
      ended->resource,
      ended->operations.unlisten(ended->events),
      resources::ignore_reply);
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
