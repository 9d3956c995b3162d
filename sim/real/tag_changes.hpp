// SPDX-License-Identifier: Apache-2.0
/// \file Carries changes of tags from the thread that reads events to the one that injects faults.
#pragma once

#include "sim/world/network/links.hpp"

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim::real {

struct tag_change {
  host_id host = 0;
  std::string tag;
  bool is_set = false;
};

/// Thread-safe.
class tag_changes {
 public:
  void add(tag_change change) {
    const std::lock_guard lock{mutex_};
    waiting_.push_back(std::move(change));
    added_.notify_one();
  }

  /// Takes all waiting changes. If there is none, it waits for at most `timeout`.
  [[nodiscard]] std::vector<tag_change> take(std::chrono::nanoseconds timeout) {
    std::unique_lock lock{mutex_};
    added_.wait_for(lock, timeout, [this] { return !waiting_.empty(); });
    return std::exchange(waiting_, {});
  }

 private:
  std::mutex mutex_;
  std::condition_variable added_;
  std::vector<tag_change> waiting_;
};

}  // namespace atomix::sim::real
