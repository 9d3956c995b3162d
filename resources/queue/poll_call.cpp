// SPDX-License-Identifier: Apache-2.0
#include "resources/queue/poll_call.hpp"

#include <utility>

namespace atomix::resources::queue {

future<poll_call::element> poll_call::result() {
  const auto self = shared_from_this();
  const auto control = std::make_shared<call_control>(
      [self] { self->cancel(); },
      [self] { self->abandon(); },
      call_control::abandons::after_timeout);
  control->withdrawn_by([] {});
  return result_.get_future().controlled_by(control);
}

bool poll_call::begin() {
  if (result_.get_future().is_ready()) return false;
  const absl::Status is_open = back_->begin_removal();
  if (!is_open.ok()) result_.set(is_open);
  return is_open.ok();
}

void poll_call::on_reply(const absl::StatusOr<element>& reply) {
  const element removed = reply.value_or(std::nullopt);
  std::unique_lock lock{mutex_};
  has_reply_ = true;
  const bool is_cancelled = is_cancelled_;
  const bool goes_back = is_cancelled || is_abandoned_;
  if (!goes_back) unread_ = removed;
  lock.unlock();
  if (!removed) back_->settle();
  if (removed && goes_back) back_->start(*removed);
  if (!is_cancelled) result_.set(reply);
}

void poll_call::cancel() {
  std::unique_lock lock{mutex_};
  if (has_reply_) return;
  is_cancelled_ = true;
  lock.unlock();
  result_.set(unknown_outcome(absl::CancelledError("The wait for the call was cancelled.")));
}

void poll_call::abandon() {
  std::unique_lock lock{mutex_};
  is_abandoned_ = true;
  const element unread = std::exchange(unread_, std::nullopt);
  lock.unlock();
  if (unread) back_->start(*unread);
}

}  // namespace atomix::resources::queue
