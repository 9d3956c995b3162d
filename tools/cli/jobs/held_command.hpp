// SPDX-License-Identifier: Apache-2.0
/// \file A command that runs only while this process holds something for it in the cluster: a lock,
/// a membership.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/cli/call.hpp"
#include "tools/cli/jobs/lock_loss.hpp"

namespace atomix::tools {

class held_for_command {
 public:
  held_for_command() = default;
  held_for_command(const held_for_command&) = delete;
  held_for_command& operator=(const held_for_command&) = delete;
  virtual ~held_for_command() = default;

  /// Acquires the lock or membership. If that fails, prints why and returns the exit code.
  [[nodiscard]] virtual std::optional<int> acquire(const signal_source& signals) = 0;
  /// Returns a name and a value for the command's environment.
  /// Requires: `acquire` has succeeded; this also holds for the functions below.
  [[nodiscard]] virtual std::pair<std::string, std::string> variable() const = 0;
  /// Returns a clause for messages that says what is held, such as "the lock is held".
  [[nodiscard]] virtual std::string_view as_said() const = 0;
  /// Returns the object that reports a loss. The command is killed after a loss.
  [[nodiscard]] virtual const lock_loss& loss() const = 0;
  /// Returns false if `loss` never reports anything.
  [[nodiscard]] virtual bool ends_command() const { return true; }
  virtual void release(std::chrono::milliseconds timeout) = 0;
};
using holder_of = std::function<std::unique_ptr<held_for_command>(const client&)>;

/// Acquires, runs the command with the variable in its environment, and releases once the command
/// and what it started have ended; only daemons, which have a session of their own, do not count.
/// Returns the command's exit code; 128 + signal if one ended it; 127 if it was not found, 126 if
/// it could not be executed; 75 if what it needs was (nearly) lost. Requires: this process has no
/// other threads yet.
[[nodiscard]] int run_while_held(
    const call_arguments& a, const std::vector<std::string>& command, const holder_of& hold);

}  // namespace atomix::tools
