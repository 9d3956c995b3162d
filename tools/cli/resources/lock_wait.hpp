// SPDX-License-Identifier: Apache-2.0
/// \file Waiting for a lock on behalf of a command line: until the grant, the timeout or a
/// signal.
#pragma once

#include "resources/lock/lock.hpp"

#include <chrono>
#include <memory>
#include <optional>

#include "tools/cli/jobs/lock_loss.hpp"
#include "tools/cli/resources/lock_run.hpp"

namespace atomix::tools {

/// A lock that is asked for once, and then held.
class awaited_lock {
 public:
  awaited_lock(const client& c, const lock_arguments& a);

  /// Waits for the grant. Without one, returns the exit code: 128 + signal, 1 if the lock was not
  /// free, or `failed` of the arguments if the call failed. It prints the reason in the last two
  /// cases.
  [[nodiscard]] std::optional<int> acquire(const signal_source& signals);
  /// Requires: the lock was granted.
  [[nodiscard]] index_t token() const { return grant_->token; }
  [[nodiscard]] const lock_loss& loss() const { return *loss_; }
  /// Does nothing if the lock is lost.
  void release(std::chrono::milliseconds timeout) const;

 private:
  const lock_arguments& arguments_;
  // Shared, because the session's thread may report a loss while this object is destroyed.
  std::shared_ptr<lock_loss> loss_ = std::make_shared<lock_loss>();
  lock lock_;
  listening losses_;
  std::optional<lock_grant> grant_;
};

}  // namespace atomix::tools
