// SPDX-License-Identifier: Apache-2.0
/// \file A process that runs one command again and again for this one, and outlasts each run:
///
///   this process -- keeper -- command -- what it starts
///
/// A run ends when the command and all that it started have ended, except for daemons. If this
/// process is killed or stopped, the keeper kills them. All stay in this process's group.
#pragma once

#include <absl/status/status.h>
#include <sys/types.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/cli/jobs/command_input.hpp"
#include "tools/cli/jobs/watchdog_link.hpp"

namespace atomix::tools {

/// Owned by one thread. The keeper ends with this object.
class command_keeper {
 public:
  using list = std::vector<std::unique_ptr<command_keeper>>;

  /// Starts `count` keepers. A run is killed after `timeout` without a `poll`.
  /// Requires: this process has no other threads yet, and has blocked the signals that stop it.
  [[nodiscard]] static list start(
      const std::vector<std::string>& command,
      std::size_t count,
      std::chrono::milliseconds timeout);
  /// Kills the processes that dead keepers have left behind, and waits until they have ended.
  /// `others` are children of this process that are not keepers, and are spared.
  static void kill_orphans(const list& keepers, std::vector<pid_t> others);

  /// Starts a run. The command gets `environment` ("NAME=text") and `input`.
  /// Requires: no run is under way.
  [[nodiscard]] absl::Status begin(
      const std::vector<std::string>& environment, const std::string& input);
  /// Sends a signal to every process of the run. The run then fails whatever its exit code is.
  void signal(int number) const { link_->tell(number); }
  /// Returns the result once the run has ended. During a run, call it every `poll_interval`.
  [[nodiscard]] std::optional<absl::Status> poll();
  [[nodiscard]] std::chrono::milliseconds poll_interval() const { return link_->beat_interval(); }
  /// Returns a descriptor that is readable when `poll` has news.
  [[nodiscard]] int fd() const { return link_->fd(); }
  /// Whether the keeper was killed.
  [[nodiscard]] bool is_gone() const { return link_->is_gone(); }

 private:
  unnamed_file mailbox_;  // shared with the keeper: the order for a run, then why it failed
  std::unique_ptr<watchdog_link> link_;
  pid_t pid_ = 0;
};

}  // namespace atomix::tools
