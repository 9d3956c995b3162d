// SPDX-License-Identifier: Apache-2.0
/// \file Runs a command for one message after the other, as `atomix bus serve` does.
#pragma once

#include "command_line/stop_signals.hpp"

#include <absl/status/statusor.h>
#include <sys/types.h>

#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace atomix::tools {

class message_commands {
 public:
  /// Receives the command's output, or an error if its exit code was not 0.
  using end = std::function<void(absl::StatusOr<std::string>)>;

  explicit message_commands(std::vector<std::string> command) : command_(std::move(command)) {}

  /// Queues a run of the command with `content` on its standard input. Any thread may call this.
  void add(std::string content, end done);
  /// Runs commands until a signal comes or `stop` was called. A signal also goes to the command
  /// that runs; its end is awaited. Call this on the main thread.
  void run(const stop_signals& signals);
  /// Makes `run` return without running the queued messages. Any thread may call this.
  void stop();
  [[nodiscard]] bool is_stopped() const;

 private:
  struct message {
    std::string content;
    end done;
  };
  [[nodiscard]] std::optional<message> next();
  [[nodiscard]] absl::StatusOr<std::string> run_for(const message& m, const stop_signals& signals);
  [[nodiscard]] int wait_for(pid_t child, const stop_signals& signals);

  const std::vector<std::string> command_;
  const bell news_;
  mutable std::mutex mutex_;  // guards all below
  std::deque<message> queued_;
  bool is_stopped_ = false;
};

}  // namespace atomix::tools
