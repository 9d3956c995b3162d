// SPDX-License-Identifier: Apache-2.0
/// \file Two processes that watch each other: each tells the other that it still runs, and notices
/// if the other was killed or stopped (SIGSTOP, a debugger).
#pragma once

#include <sys/types.h>

#include <array>
#include <chrono>
#include <optional>

namespace atomix::tools {

/// One end of the connection between the two processes. Owned by one thread.
class watchdog_link {
 public:
  /// Returns both ends of a connection. After a fork, each process keeps one.
  [[nodiscard]] static std::array<int, 2> connect();

  /// Takes ownership of `connection`. The peer counts as silent after `timeout` without a message.
  watchdog_link(int connection, std::chrono::milliseconds timeout);
  watchdog_link(const watchdog_link&) = delete;
  watchdog_link& operator=(const watchdog_link&) = delete;
  ~watchdog_link();

  /// Sends a word, a positive number, without waiting.
  void tell(int word) const { send(connection_, word); }
  static void send(int connection, int word);
  /// Sends a heartbeat, unless one was sent shortly before. Call this every `beat_interval`.
  void beat();
  /// Tells the peer that this process is about to stop with its job, so that its silence is
  /// expected until its next message.
  void announce_stop();
  [[nodiscard]] std::chrono::milliseconds beat_interval() const { return timeout_ / 10; }

  /// Returns the next word, if one has arrived. Heartbeats are consumed on the way.
  [[nodiscard]] std::optional<int> take();
  /// Returns a descriptor that is readable when a word has arrived; negative once the peer has
  /// ended.
  [[nodiscard]] int fd() const { return is_gone_ ? -1 : connection_; }
  /// Whether the peer has ended: its end of the connection is closed.
  [[nodiscard]] bool is_gone() const { return is_gone_; }
  /// Whether nothing arrived for `timeout`, although this process was running.
  [[nodiscard]] bool is_silent();
  /// Restarts the time that `is_silent` measures.
  void forgive();

 private:
  using steady = std::chrono::steady_clock;

  int connection_;
  std::chrono::milliseconds timeout_;
  steady::time_point last_heard_ = steady::now();
  steady::time_point last_asked_ = steady::now();
  std::optional<steady::time_point> last_beat_;
  bool is_gone_ = false;
  bool has_announced_stop_ = false;
};

}  // namespace atomix::tools
