// SPDX-License-Identifier: Apache-2.0
/// \file What a semaphore or a shared lock has granted.
#pragma once

#include "resources/handle/future.hpp"

#include "raft/base/ids.hpp"

#include <functional>
#include <memory>

namespace atomix {
namespace resources {
class waiting_calls;
}  // namespace resources

/// Permits of a `semaphore`, or a hold on a `shared_lock`.
/// It is held until `release`, or the end of its session: destroying it does not release it, see
/// `grant_guard`. Copies are the same grant. Thread-safe.
class fenced_grant {
 public:
  /// The fencing token.
  /// Larger than that of every earlier grant of this name, also after a deletion.
  [[nodiscard]] index_t token() const { return token_; }
  /// False once it is lost, or `release` was called: stop what it protects.
  [[nodiscard]] bool is_held() const { return !ended_.get_future().is_ready(); }
  /// Calls `listener` if the session expires, which the client notices before the cluster, or the
  /// resource is deleted; at once if that has happened. It never waits for a running callback.
  void on_lost(std::function<void()> listener) const;
  /// Gives the grant back. False if it was lost or released before.
  future<bool> release() const;  // NOLINT(modernize-use-nodiscard): few callers need to wait

 private:
  friend class resources::waiting_calls;
  fenced_grant(std::shared_ptr<resources::waiting_calls> calls, index_t token, promise<void> ended)
      : calls_(std::move(calls)), token_(token), ended_(std::move(ended)) {}

  std::shared_ptr<resources::waiting_calls> calls_;
  index_t token_;
  promise<void> ended_;  // with an error if it is lost
};

/// Releases a grant at the end of a scope, and does not wait for the answer.
class grant_guard {
 public:
  /// Guards `held`. It is safe to release the grant earlier.
  explicit grant_guard(fenced_grant held) : held_(std::move(held)) {}
  grant_guard(const grant_guard&) = delete;
  grant_guard& operator=(const grant_guard&) = delete;
  ~grant_guard() {  // NOLINT(bugprone-exception-escape): an exception ends the process
    if (held_.is_held()) held_.release();
  }

  /// Gives access to the grant, as in `guard->token()`.
  const fenced_grant* operator->() const { return &held_; }

 private:
  fenced_grant held_;
};

}  // namespace atomix
