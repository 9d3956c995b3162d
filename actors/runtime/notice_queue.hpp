// SPDX-License-Identifier: Apache-2.0
/// \file The notices of one client, on threads that it shares with others.
#pragma once

#include "actors/runtime/notice_threads.hpp"

#include "resources/handle/callbacks/callback_queue.hpp"

#include "raft/base/forks.hpp"

#include <condition_variable>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

namespace atomix::actors {

class notice_queue final : public callback_queue,
                           public std::enable_shared_from_this<notice_queue> {
 public:
  /// `log` gets the exceptions of callbacks.
  notice_queue(std::shared_ptr<notice_threads> threads, std::shared_ptr<const callback_log> log)
      : threads_(std::move(threads)), log_(std::move(log)) {}

  /// Once `finish` has returned, the callback runs at once, on the caller's thread.
  void post(std::function<void()> callback) override;
  void dispose(std::shared_ptr<void> last) override;
  /// Waits for this client's callbacks. Requires: not called by one of them.
  void finish();
  void log_exception(const std::string& sentence) const override { log_->log_exception(sentence); }

 private:
  void run(std::function<void()> callback);

  const std::shared_ptr<notice_threads> threads_;
  const std::shared_ptr<const callback_log> log_;
  const fork_mark made_;
  std::mutex mutex_;  // guards all below
  std::condition_variable idle_;
  std::size_t unfinished_ = 0;
  bool is_finished_ = false;
};

}  // namespace atomix::actors
