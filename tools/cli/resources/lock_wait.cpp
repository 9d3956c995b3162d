// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/resources/lock_wait.hpp"

#include "actors/config/quantities.hpp"

#include <absl/strings/substitute.h>

#include "tools/cli/resources/waiting_verbs.hpp"

namespace atomix::tools {
namespace {

future<std::optional<lock_grant>> ask(
    const lock& l, std::optional<std::chrono::milliseconds> timeout) {
  if (timeout) return l.try_acquire(*timeout);
  return transform<std::optional<lock_grant>>(
      l.acquire(),
      [](const absl::StatusOr<lock_grant>& r) -> absl::StatusOr<std::optional<lock_grant>> {
        if (!r.ok()) return r.status();
        return std::optional{*r};
      });
}

}  // namespace

awaited_lock::awaited_lock(const client& c, const lock_arguments& a)
    : arguments_(a), lock_(c.get<lock>(a.name)) {
  c.on_state_change([loss = loss_](session_state now) { loss->session_is(now); });
  losses_ = lock_.on_lost([loss = loss_](const lock_grant&) { loss->lock_is_lost(); });
}

std::optional<int> awaited_lock::acquire(const signal_source& signals) {
  const auto asked = ask(lock_, arguments_.wait);
  if (const auto code = await_or_signal(asked, signals)) {
    // Closing the session withdraws the request too; this is only faster.
    (void)lock_.cancel();
    return code;
  }
  const auto granted = asked.get();
  if (!granted.ok()) return fail(arguments_, granted.status());
  if (!*granted) {
    return fail(
        absl::Substitute(
            "The lock '$0' was not free within $1.",
            arguments_.name,
            format_duration(*arguments_.wait)));
  }
  grant_ = *granted;
  return std::nullopt;
}

void awaited_lock::release(std::chrono::milliseconds timeout) const {
  if (loss_->is_lost()) return;
  const absl::StatusOr<bool> released = await(lock_.release(*grant_), timeout);
  if (!released.ok()) say("The lock was not released; it is free when the session has timed out.");
}

}  // namespace atomix::tools
