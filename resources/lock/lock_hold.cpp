// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/holding.hpp"
#include "resources/handle/loss_notifier.hpp"
#include "resources/handle/waiting/blocking_hold.hpp"
#include "resources/lock/lock.hpp"

#include <string>
#include <utility>

namespace atomix {

struct lock_hold::body {
  lock held;
  lock_grant grant;
  std::shared_ptr<resources::loss_notifier<lock_grant>> losses =
      std::make_shared<resources::loss_notifier<lock_grant>>();
  fork_mark made;
  listening source;
  listening listener;
  listening counted;  // among the guards of the session

  body(const lock& l, lock_grant g)
      : held(l), grant(g), counted(resources::grant_access::guard(l.grant_of(g))) {}
};

lock_hold::lock_hold(const lock& held, lock_grant grant)
    : body_(std::make_unique<body>(held.holder_of(grant), grant)) {
  body_->losses->hold(grant);
  body_->source = body_->held.on_lost([losses = body_->losses, grant](lock_grant lost) {
    if (lost == grant) losses->lose();
  });
  // The loss may have been reported to another listener already.
  if (!body_->held.is_held(grant)) body_->losses->lose();
}

lock_hold::lock_hold(lock_hold&& other) noexcept = default;

// An exception here would end the process, which is accepted: hence the linter is silenced.
// NOLINTBEGIN(bugprone-exception-escape)
lock_hold& lock_hold::operator=(lock_hold&& other) noexcept {
  if (this == &other) return *this;
  static_cast<void>(release());
  body_ = std::move(other.body_);
  return *this;
}

lock_hold::~lock_hold() {
  static_cast<void>(release());
}
// NOLINTEND(bugprone-exception-escape)

index_t lock_hold::token() const {
  return body_ ? body_->grant.token : index_t{};
}

bool lock_hold::is_held() const {
  return body_ && body_->held.is_held(body_->grant);
}

fenced_grant lock_hold::grant() const {
  return body_ ? body_->held.grant_of(body_->grant) : fenced_grant{nullptr};
}

void lock_hold::on_lost(std::function<void()> listener) {
  if (!body_) return;
  if (body_->made.is_inherited()) return resources::run_callback({"An on_lost listener"}, listener);
  // `losses` calls the listener at once, without a queue, so the log must be passed here.
  body_->listener = body_->losses->listen([listener = std::move(listener),
                                           name = body_->held.name(),
                                           log = body_->held.callbacks()](lock_grant) {
    resources::run_callback({"An on_lost listener", name, log.get()}, listener);
  });
}

future<bool> lock_hold::release() {
  const auto ended = std::move(body_);
  if (!ended) return ready_future<bool>(false);
  return ended->held.release_with_retry(ended->grant);
}

lock_hold::operator grant_guard() && {
  const auto ended = std::move(body_);
  return grant_guard{ended ? ended->held.grant_of(ended->grant) : fenced_grant{nullptr}};
}

absl::StatusOr<lock_hold> lock::hold() const {
  const absl::StatusOr<lock_grant> grant = acquire().get();
  if (!grant.ok()) return grant.status();
  return lock_hold{*this, *grant};
}

absl::StatusOr<lock_hold> lock::hold(std::chrono::milliseconds timeout) const {
  const absl::StatusOr<lock_grant> grant =
      resources::wait_for_grant(try_acquire(timeout), "lock '" + name() + "'", timeout);
  if (!grant.ok()) return grant.status();
  return lock_hold{*this, *grant};
}

}  // namespace atomix
