// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/grant_deadline.hpp"

#include <algorithm>
#include <utility>

namespace atomix {

bool grant_deadline::has_passed() {
  std::uint64_t until = until_ms_;
  while (until != passed) {
    if (clock_->now_ms() < until) return false;
    if (until_ms_.compare_exchange_strong(until, passed)) break;
  }
  return true;
}

bool grant_deadline::holds() {
  return !made_.is_inherited() && !has_ended_ && !has_passed();
}

bool grant_deadline::extend(std::uint64_t until_ms) {
  std::uint64_t before = until_ms_;
  while (before != passed)
    if (until_ms_.compare_exchange_strong(before, std::max(before, until_ms))) return true;
  return false;
}

void grant_deadline::end() {
  decltype(listeners_) dropped;
  const std::lock_guard lock{mutex_};
  has_ended_ = true;
  dropped.swap(listeners_);
}

listening grant_deadline::on_passed(std::function<void()> listener) {
  if (made_.is_inherited()) return {};
  const std::lock_guard lock{mutex_};
  if (has_ended_) return {};
  listeners_.emplace(++last_id_, std::move(listener));
  if (!has_alarm_) set_alarm();
  return listening{[weak = weak_from_this(), id = last_id_] {
    if (const auto self = weak.lock()) self->forget(id);
  }};
}

void grant_deadline::set_alarm() {
  // An alarm cannot be cancelled, so those of distant deadlines must not pile up.
  constexpr std::uint64_t ahead_ms_max = 60'000;
  has_alarm_ = true;
  clock_->call_at(
      std::min(until_ms_.load(), clock_->now_ms() + ahead_ms_max), [weak = weak_from_this()] {
        if (const auto self = weak.lock()) self->on_alarm();
      });
}

void grant_deadline::on_alarm() {
  std::unique_lock lock{mutex_};
  has_alarm_ = false;
  if (listeners_.empty()) return;
  if (!has_passed()) return set_alarm();
  auto due = std::exchange(listeners_, {});
  lock.unlock();
  for (auto& [id, listener] : due)
    clock_->call_aside(std::move(listener));
}

void grant_deadline::forget(std::uint64_t id) {
  decltype(listeners_)::node_type dropped;
  const std::lock_guard lock{mutex_};
  dropped = listeners_.extract(id);
}

namespace resources {

future<void> failing_at(
    const std::shared_ptr<grant_deadline>& deadline,
    const promise<void>& ended,
    const absl::Status& why) {
  future<void> plain = ended.get_future();
  if (deadline == nullptr) return plain;
  // This holds the state and not the promise, so that the future still fails when the promise is
  // dropped.
  const auto fail = [state = future_access::state(plain).shared_from_this(), why] {
    state->set(absl::Status{why});
  };
  const auto alarm = std::make_shared<listening>(deadline->on_passed(fail));
  when_ready(plain, [alarm](const absl::Status&) { alarm->cancel(); });
  const auto poll = [plain, deadline, fail] {
    if (!plain.is_ready() && !deadline->holds()) fail();
  };
  return plain.controlled_by(call_control::polled([plain] { plain.cancel(); }, poll));
}

}  // namespace resources
}  // namespace atomix
