// SPDX-License-Identifier: Apache-2.0
/// \file How long a client may rely on its session, and when it sends keep-alives.
#pragma once

#include "actors/session/session_options.hpp"

#include "raft/base/check.hpp"

#include <algorithm>

namespace atomix::actors {

/// The lease counts from when a confirmed request was sent, which is before the cluster starts to
/// count, and it ends a tenth of the timeout early. So the user learns of the end before another
/// client can get what the session holds.
class session_lease {
 public:
  session_lease(std::uint64_t requested_ms, std::uint64_t timeout_ms)
      : timeout_ms_(timeout_ms), confirmed_ms_(requested_ms) {}

  void on_keep_alive(std::uint64_t now) {
    ATOMIX_CHECK(now >= confirmed_ms_, "a lease counts from a time in the past");
    sent_ms_ = now;
    resend_due_ms_ = std::min(resend_due_ms_, now + resend_after_ms);
  }
  /// Extends the lease, because the keep-alive that was sent at `sent_ms` is in the log.
  void on_confirmed(std::uint64_t sent_ms) {
    confirmed_ms_ = std::max(confirmed_ms_, std::min(sent_ms, sent_ms_));
    stop_waiting();
  }
  /// Stops waiting for answers to the keep-alives sent so far.
  void stop_waiting() { resend_due_ms_ = no_deadline; }

  [[nodiscard]] std::uint64_t expiry_ms() const {
    return confirmed_ms_ + timeout_ms_ - timeout_ms_ / 10;
  }
  [[nodiscard]] std::uint64_t keep_alive_due_ms() const {
    return sent_ms_ + std::max<std::uint64_t>(timeout_ms_ / 4, 50);
  }
  /// When the oldest unanswered keep-alive counts as lost.
  [[nodiscard]] std::uint64_t resend_due_ms() const { return resend_due_ms_; }

 private:
  std::uint64_t timeout_ms_;
  std::uint64_t confirmed_ms_;
  std::uint64_t sent_ms_ = 0;
  std::uint64_t resend_due_ms_ = no_deadline;
};

}  // namespace atomix::actors
