// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/call_monitor.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::sim {
namespace {

absl::Status busy_client() {
  return too_many_at_once(absl::ResourceExhaustedError("other threads have too many calls"));
}

}  // namespace

call_monitor::call_monitor(
    std::shared_ptr<invoker> session,
    resource_name resource,
    const machine_messages& messages,
    std::uint64_t seed)
    : forwarding_invoker(std::move(session)),
      resource_(std::move(resource)),
      messages_(messages),
      noise_(seed),
      is_busy_(noise_.chance(1, 2)) {}

void call_monitor::start() {
  const auto on_state = [weak = weak_from_this()](session_state state) {
    const auto self = weak.lock();
    if (self && state == session_state::expired) self->registered_.on_session_ended();
  };
  states_ = {inner(), inner()->watch_state(on_state)};
}

void call_monitor::withdrawable_command(
    const resource_name& resource, std::string operation, completion done, const withdrawal& how) {
  ++calls_;
  registration_step step = registration_step::of(messages_.commands, operation);
  const bool is_own = !captured_ || step.listener != 0;
  if (captured_) done = capture({resource, std::nullopt, operation}, std::move(done));
  if (auto reply = std::exchange(prepared_, std::nullopt)) return done(*std::move(reply));
  if (!captured_ && on_reply_) done = show_reply(operation, std::move(done));
  if (on_any_reply_) done = show_any_reply(operation, std::move(done));
  if (is_own) done = track(std::move(step), std::move(done));
  if (is_own && refuses()) return done(busy_client());
  inner()->withdrawable_command(resource, std::move(operation), std::move(done), how);
}

void call_monitor::query(
    const resource_name& resource, std::string operation, consistency level, completion done) {
  ++calls_;
  // Only sequential reads are made by handles on their own, so only those are refused here.
  if (!captured_ && level == consistency::sequential && refuses()) return done(busy_client());
  if (captured_) done = capture({resource, level, operation}, std::move(done));
  if (!captured_ && on_answer_) done = show_answer(std::move(done));
  if (operation != until_events_are_handled)
    return inner()->query(resource, std::move(operation), level, std::move(done));
  auto note = [weak = weak_from_this(), sent = calls_, done = std::move(done)](
                  absl::StatusOr<outcome> reply) {
    if (const auto self = weak.lock(); self && reply.ok()) self->barrier_ = sent;
    done(std::move(reply));
  };
  inner()->query(resource, std::move(operation), level, std::move(note));
}

completion call_monitor::capture(captured_call call, completion done) {
  const auto shared = std::make_shared<captured_call>(std::move(call));
  if (captured_) captured_->push_back(shared);
  return [weak = weak_from_this(), shared, done = std::move(done)](absl::StatusOr<outcome> reply) {
    shared->reply = reply;
    if (const auto self = weak.lock()) shared->replied_at = self->calls_;
    done(std::move(reply));
  };
}

completion call_monitor::show_answer(completion done) {
  return [weak = weak_from_this(), done = std::move(done)](absl::StatusOr<outcome> reply) {
    if (const auto self = weak.lock(); self && self->on_answer_ && reply.ok())
      self->on_answer_(*reply);
    done(std::move(reply));
  };
}

completion call_monitor::show_reply(const std::string& operation, completion done) {
  return
      [weak = weak_from_this(), operation, done = std::move(done)](absl::StatusOr<outcome> reply) {
        const auto self = weak.lock();
        const auto event = self && reply.ok() ? self->on_reply_(operation, reply->result) : nullptr;
        if (event != nullptr) self->show_first(reply->index, *event);
        done(std::move(reply));
      };
}

completion call_monitor::show_any_reply(const std::string& operation, completion done) {
  return
      [weak = weak_from_this(), operation, done = std::move(done)](absl::StatusOr<outcome> reply) {
        if (const auto self = weak.lock()) self->on_any_reply_(operation, reply);
        done(std::move(reply));
      };
}

completion call_monitor::track(registration_step step, completion done) {
  ++own_calls_;
  registered_.on_sent(step);
  return [weak = weak_from_this(), step = std::move(step), done = std::move(done)](
             absl::StatusOr<outcome> reply) {
    const auto self = weak.lock();
    if (!self) return done(std::move(reply));
    --self->own_calls_;
    self->last_own_reply_ = reply.status();
    self->registered_.on_reply(step, reply.status(), reply.ok() ? reply->index : index_t{});
    done(std::move(reply));
    self->registered_.after_reply(step);
  };
}

std::vector<std::shared_ptr<captured_call>> call_monitor::end_capture() {
  auto calls = std::exchange(captured_, std::nullopt);
  prepared_.reset();
  if (!calls) return {};
  return *std::move(calls);
}

listener_id call_monitor::listen(const std::string& resource, event_listener listener) {
  return inner()->listen(
      resource,
      [weak = weak_from_this(), listener = std::move(listener)](index_t at, std::string_view e) {
        if (const auto self = weak.lock()) self->on_event(at, e);
        listener(at, e);
      });
}

void call_monitor::on_event(index_t at, std::string_view event) {
  registered_.on_event(registration_step::of(messages_.events, event));
  const auto decoded = first_observers_.empty() ? nullptr : messages_.events.decode(event);
  if (decoded != nullptr) show_first(at, *decoded);
}

void call_monitor::show_first(index_t at, const any_message& event) {
  std::erase_if(first_observers_, [](const auto& each) { return each.expired(); });
  for (const auto& each : first_observers_)
    (*each.lock())(at, event);
}

void call_monitor::forget(listener_id listener) {
  registered_.on_forgotten(listener.value());
  inner()->forget(listener);
}

void call_monitor::when_there_is_room(std::function<void(const absl::Status&)> then) {
  ++own_calls_;
  // The history does not show this monitor's refusals. So expect events while an `Unlisten` waits
  // for room.
  const auto expected = std::make_shared<listening>(observe([](index_t, const any_message&) {}));
  inner()->when_there_is_room(
      [weak = weak_from_this(), expected, then = std::move(then)](const absl::Status& room) {
        if (const auto self = weak.lock()) --self->own_calls_;
        then(room);
        expected->cancel();
      });
}

void call_monitor::call_after(std::chrono::milliseconds delay, const std::function<void()>& then) {
  if (captured_ && !captured_->empty() && !captured_->front()->level) {
    const auto command = messages_.commands.decode(captured_->front()->operation);
    if (command != nullptr && command->GetDescriptor()->FindFieldByName("wait_ms") != nullptr)
      return;
  }
  inner()->call_after(delay, then);
}

listening call_monitor::observe(event_observer observer) {
  auto decode = [&events = messages_.events, observer = std::move(observer)](
                    index_t at, std::string_view event) {
    if (const auto decoded = events.decode(event)) observer(at, *decoded);
  };
  return {inner(), inner()->listen(resource_.name, std::move(decode))};
}

void call_monitor::observe_first(std::weak_ptr<event_observer> observer) {
  first_observers_.push_back(std::move(observer));
}

absl::Status call_monitor::check_registrations() const {
  const absl::Status all = registered_.check();
  if (all.ok()) return absl::OkStatus();
  return absl::UnavailableError(absl::StrCat(resource_.name, ": ", all.message()));
}

}  // namespace atomix::sim
