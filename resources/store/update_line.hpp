// SPDX-License-Identifier: Apache-2.0
/// \file The updates of one key by one client take turns. If they ran concurrently, each would
/// force the others to retry.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <mutex>

namespace atomix::resources::store {

/// Thread-safe.
class update_line : public std::enable_shared_from_this<update_line> {
 public:
  /// The next update starts when the last copy of this is destroyed.
  using turn = std::shared_ptr<void>;
  using starter = std::function<void(turn)>;

  /// Calls `start` at once if no update is running.
  void join(starter start);

 private:
  void end_turn();
  void start_next(std::unique_lock<std::mutex>& lock);

  std::mutex mutex_;  // guards all below
  std::deque<starter> waiting_;
  bool is_taken_ = false;
  bool is_starting_ = false;  // so that updates that fail at once do not nest
};

}  // namespace atomix::resources::store
