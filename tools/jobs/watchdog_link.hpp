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
  /// Both ends of a connection; a fork gives each process one of them.
  [[nodiscard]] static std::array<int, 2> connect();

  /// Takes `connection` over. The other one is silent after `patience` without a word.
  watchdog_link(int connection, std::chrono::milliseconds patience);
  watchdog_link(const watchdog_link&) = delete;
  watchdog_link& operator=(const watchdog_link&) = delete;
  ~watchdog_link();

  /// Sends a word, a positive number, without waiting.
  void tell(int word) const { send(connection_, word); }
  static void send(int connection, int word);
  /// A sign of life, due every `beat_interval`; sends nothing if the last was shortly before.
  void beat();
  /// This process is about to stop with its job: until its next word, its silence means nothing.
  void announce_stop();
  [[nodiscard]] std::chrono::milliseconds beat_interval() const { return patience_ / 10; }

  /// The next word, if one waits; signs of life are taken on the way.
  [[nodiscard]] std::optional<int> take();
  /// Readable when a word waits; negative once the other process has ended.
  [[nodiscard]] int fd() const { return is_gone_ ? -1 : connection_; }
  /// The other process has ended: nobody has its end of the connection any more.
  [[nodiscard]] bool is_gone() const { return is_gone_; }
  /// Nothing was heard for `patience`, though this process could hear.
  [[nodiscard]] bool is_silent();
  /// Silence until now is no reason to worry.
  void forgive();

 private:
  using steady = std::chrono::steady_clock;

  int connection_;
  std::chrono::milliseconds patience_;
  steady::time_point last_heard_ = steady::now();
  steady::time_point last_asked_ = steady::now();
  std::optional<steady::time_point> last_beat_;
  bool is_gone_ = false;
  bool has_announced_stop_ = false;
};

}  // namespace atomix::tools
