// SPDX-License-Identifier: Apache-2.0
/// \file The callbacks of one client, on a thread that it shares with others.
#pragma once

#include "resources/handle/callbacks/callback_queue.hpp"

#include "raft/base/forks.hpp"

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

class callback_strand final : public callback_queue,
                              public std::enable_shared_from_this<callback_strand> {
 public:
  using executor = std::function<void(std::function<void()>)>;

  /// `notices` logs the exceptions of callbacks, and destroys objects, because a callback may be
  /// waiting for such a destruction. If it is null, exceptions go to standard error and objects are
  /// destroyed at once.
  explicit callback_strand(
      std::shared_ptr<callback_queue> thread, std::shared_ptr<callback_queue> notices = nullptr)
      : thread_(std::move(thread)), notices_(std::move(notices)) {}
  /// A strand on a user's executor: see `client_options::executor`.
  callback_strand(executor run, std::shared_ptr<callback_queue> notices)
      : executor_(std::move(run)), notices_(std::move(notices)) {}

  /// Once `finish` has returned, the callback runs at once, on the caller's thread.
  void post(std::function<void()> callback) override;
  void dispose(std::shared_ptr<void> last) override;
  /// Waits for running callbacks, and runs the queued ones on the calling thread, so that other
  /// clients on the shared thread do not delay it.
  /// Requires: not called by a callback.
  /// With an executor, queued callbacks stay there, and a callback may call this.
  void finish();
  [[nodiscard]] bool is_here() const override;
  void log_exception(const std::string& sentence) const override;

 private:
  using callbacks = std::vector<std::function<void()>>;

  void schedule();
  void run();
  /// Runs the callbacks, and leaves `taken` empty.
  void call(callbacks& taken) const;

  const std::shared_ptr<callback_queue> thread_;
  const executor executor_;  // null: `thread_` runs the callbacks
  const std::shared_ptr<callback_queue> notices_;
  const fork_mark made_;
  std::mutex mutex_;  // guards all below
  std::condition_variable idle_;
  callbacks queued_;
  bool scheduled_ = false;  // `run` is queued or running
  bool running_ = false;
  std::uint64_t turns_ = 0;  // how often `run` has begun
  bool finishing_ = false;
  bool finished_ = false;
};

}  // namespace atomix::actors
