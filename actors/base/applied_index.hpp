// SPDX-License-Identifier: Apache-2.0
/// \file The last log entry that local reads at a member show. Other threads can wait for it.
#pragma once

#include "raft/base/ids.hpp"

#include <chrono>
#include <condition_variable>
#include <mutex>

namespace atomix::actors {

/// Thread-safe.
class applied_index {
 public:
  /// `index` is none while the member declines local reads.
  void set(index_t index) {
    {
      const std::lock_guard lock{mutex_};
      index_ = index;
    }
    has_changed_.notify_all();
  }
  /// Returns false if the index is still lower after `timeout`.
  [[nodiscard]] bool wait_for(index_t wanted, std::chrono::microseconds timeout) {
    std::unique_lock lock{mutex_};
    return has_changed_.wait_for(lock, timeout, [&] { return index_ >= wanted; });
  }

 private:
  std::mutex mutex_;
  std::condition_variable has_changed_;
  index_t index_;
};

}  // namespace atomix::actors
