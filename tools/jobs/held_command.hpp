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
#include "tools/jobs/lock_loss.hpp"

namespace atomix::tools {

class held_for_command {
 public:
  held_for_command() = default;
  held_for_command(const held_for_command&) = delete;
  held_for_command& operator=(const held_for_command&) = delete;
  virtual ~held_for_command() = default;

  /// Returns the exit code if it was not granted, after saying why.
  [[nodiscard]] virtual std::optional<int> acquire(const signal_source& signals) = 0;
  /// Name and value for the command's environment. Requires: it was granted, as for what follows.
  [[nodiscard]] virtual std::pair<std::string, std::string> variable() const = 0;
  /// Of which a sentence says that it goes on: "the lock is held".
  [[nodiscard]] virtual std::string_view as_said() const = 0;
  /// The command is killed if it is lost.
  [[nodiscard]] virtual const lock_loss& loss() const = 0;
  /// False: `loss` never reports anything.
  [[nodiscard]] virtual bool ends_command() const { return true; }
  virtual void release(std::chrono::milliseconds patience) = 0;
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
