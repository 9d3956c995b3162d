// SPDX-License-Identifier: Apache-2.0
/// \file Forwards lines from the threads of callbacks to a replica's log, which only the actors'
/// thread may call.
#pragma once

#include "actors/base/world.hpp"

#include "resources/handle/callbacks/callback_site.hpp"

#include "raft/base/forks.hpp"

#include <asio/io_context.hpp>
#include <asio/post.hpp>

#include <mutex>
#include <string>

namespace atomix::actors {

/// Futures and handles keep it, so it may outlive the loop and the log.
class loop_log final : public callback_log {
 public:
  /// `loop` and `log` must live until `close`, and until the loop has run what was posted before.
  loop_log(asio::io_context& loop, const log_sink& log) : loop_(&loop), log_(&log) {}

  void log_exception(const std::string& sentence) const override {
    if (made_.is_inherited()) return callback_log::log_exception(sentence);
    const std::lock_guard lock{mutex_};
    if (loop_ == nullptr || log_->discards()) return callback_log::log_exception(sentence);
    asio::post(*loop_, [log = log_, sentence] { (*log)(severity::error, sentence); });
  }
  /// Detaches from the loop. Later lines go to standard error.
  void close() {
    const std::lock_guard lock{mutex_};
    loop_ = nullptr;
  }

 private:
  const fork_mark made_;
  mutable std::mutex mutex_;  // guards `loop_`
  asio::io_context* loop_;
  const log_sink* log_;
};

}  // namespace atomix::actors
