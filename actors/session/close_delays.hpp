// SPDX-License-Identifier: Apache-2.0
/// \file The calls for which an orderly close waits: see `invoker::delay_close`.
#pragma once

#include "raft/base/forks.hpp"

#include <absl/status/statusor.h>

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

namespace atomix::actors {

/// Thread-safe. Requires: owned by a shared pointer.
class close_delays : public std::enable_shared_from_this<close_delays> {
 public:
  /// Returns a delay, which lasts while it lives. Errors: those of a session that has ended.
  [[nodiscard]] absl::StatusOr<std::shared_ptr<void>> add();
  /// Calls `close` once no delay is left. Returns false if that was at once.
  bool defer(std::function<void()> close);
  /// Calls the deferred functions now. Later ones are not deferred.
  void end();
  /// Whether a close has ever been deferred.
  [[nodiscard]] bool has_deferred() const { return has_deferred_; }

 private:
  void remove();

  const fork_mark made_;
  std::atomic<bool> has_deferred_ = false;
  std::mutex mutex_;  // guards all below
  std::size_t count_ = 0;
  bool is_closing_ = false;
  bool has_ended_ = false;
  std::vector<std::function<void()>> deferred_;
};

}  // namespace atomix::actors
