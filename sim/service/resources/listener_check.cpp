// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/listener_check.hpp"

#include "sim/service/counts/conditional_checks.hpp"

#include "resources/handle/deletion_notice.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <utility>

namespace atomix::sim {

void listener_check::expect(const std::shared_ptr<call_monitor>& monitor, meaning of_event) {
  expect_several(monitor, [of_event = std::move(of_event)](const any_message& event) {
    const std::string text = of_event(event);
    return std::deque<std::string>(text.empty() ? 0 : 1, text);
  });
}

// The handle's listener is called right after this observer.
void listener_check::expect_several(
    const std::shared_ptr<call_monitor>& monitor, meanings of_event) {
  monitor_ = monitor;
  const auto notice = [weak = weak_from_this()](index_t at, std::string_view) {
    if (const auto self = weak.lock()) self->on_notice(at);
  };
  notices_ = {
      monitor, monitor->listen(resources::deletion_notices_of(monitor->resource().name), notice)};
  events_ = monitor->observe(
      [weak = weak_from_this(), of_event = std::move(of_event)](index_t at, const any_message& e) {
        const auto self = weak.lock();
        if (!self) return;
        self->check_delivered();
        count_checked(conditional::listener_hears);
        self->due_at_ = at;
        self->due_ = of_event(e);
      });
}

void listener_check::watch(const subscription& made) {
  const std::weak_ptr<listener_check> weak = weak_from_this();
  ready_ = made.ready();
  listener_ = monitor_->registered().newest();
  const auto on_state = [weak](session_state state) {
    if (const auto self = weak.lock(); self && state == session_state::expired)
      self->has_gap_ = true;
  };
  states_ = {monitor_, monitor_->watch_state(on_state)};
  made.on_missed([weak] {
    const auto self = weak.lock();
    if (!self) return;
    self->has_gap_ = false;
    self->delays_ = self->monitor_->registered().delays_of(self->listener_);
    if (!self->monitor_->registered().is_registered(self->listener_))
      self->report_listener("got on_missed before it was registered again");
  });
  made.on_deleted([weak] {
    const auto self = weak.lock();
    if (!self) return;
    if (!std::exchange(self->is_deletion_due_, false))
      self->report_listener("got on_deleted, although its resource is there");
    self->end();
  });
  // The cluster refuses a registration for good while an upgrade has not turned its type on.
  made.on_denied([weak](const absl::Status& why) {
    const auto self = weak.lock();
    if (!self) return;
    const bool is_registered = self->monitor_->registered().is_registered(self->listener_);
    if (!absl::IsPermissionDenied(why) && (is_registered || !absl::IsInvalidArgument(why)))
      self->report_listener("got on_denied without a reason: " + why.ToString());
    count_exempt(conditional::listener_hears);
    self->end();
  });
  monitor_->registered().when_registered(listener_, [weak] {
    const auto self = weak.lock();
    if (!self || self->has_ended_) return;
    if (self->has_gap_) self->report_listener("got no on_missed after its session had expired");
    if (self->delays_ != self->monitor_->registered().delays_of(self->listener_))
      self->report_listener("got no on_missed, although its registration was delayed");
  });
}

void listener_check::wait_until_ready() const {
  if (!ready_) return;
  wait_for_call(by_, *ready_, [self = shared_from_this()](const absl::Status& how) {
    if (how.ok() && !self->monitor_->registered().is_registered(self->listener_))
      self->report_listener("was ready before it was registered");
    if (is_too_many_at_once(how)) self->report_listener("gave up because its client was busy");
  });
}

bool listener_check::hear(index_t at, const std::string& text, const absl::Status& status) {
  if (has_ended_) by_.report("events", "event delivered after its subscription ended");
  if (at.is_none() || at < last_) by_.report("events", "events delivered out of order");
  last_ = at;
  const std::string due = due_.empty() ? "" : due_.front();
  if (!due_.empty()) due_.pop_front();
  if (!status.ok()) report_listener("got an event with the status " + status.ToString());
  if (text != due || at != due_at_) {
    report_listener(
        absl::Substitute(
            "got $0 at index $1, not $2 at index $3",
            text,
            at.value(),
            due.empty() ? "nothing" : due,
            due_at_.value()));
  }
  return reads_ && !has_ended_;
}

void listener_check::end() {
  check_delivered();
  has_ended_ = true;
  events_.cancel();
  notices_.cancel();
  states_.cancel();
}

void listener_check::on_notice(index_t at) {
  check_delivered();
  is_deletion_due_ = monitor_->registered().was_registered_before(listener_, at);
}

void listener_check::check_delivered() {
  if (is_deletion_due_) report_listener("got no on_deleted");
  if (!due_.empty())
    report_listener(absl::StrCat("did not get ", due_.front(), " at index ", due_at_.value()));
}

void listener_check::report_listener(const std::string& sentence) const {
  by_.report("handles", absl::StrCat("a listener of ", monitor_->resource().name, " ", sentence));
}

}  // namespace atomix::sim
