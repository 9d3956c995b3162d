// SPDX-License-Identifier: Apache-2.0
/// \file Waiting for what ends or wakes a command: signals, and news from other threads.
#pragma once

#include <absl/types/span.h>

#include <chrono>
#include <functional>
#include <optional>

namespace atomix {

/// Delivers signals through a descriptor instead of handlers. Construct it before any thread
/// starts, so that all threads inherit the blocked signals.
class stop_signals {
 public:
  struct arrival {
    int number = 0;
    bool is_from_kernel = false;  ///< for example from the terminal, which signals a whole group
  };

  /// Takes SIGINT and SIGTERM; also SIGHUP, unless the program was started with it ignored
  /// (`nohup`).
  stop_signals();
  /// Takes the `wanted` signals, even if they are ignored.
  explicit stop_signals(absl::Span<const int> wanted);
  stop_signals(const stop_signals&) = delete;
  stop_signals& operator=(const stop_signals&) = delete;
  ~stop_signals();

  /// Returns a descriptor that is readable when a signal is pending.
  [[nodiscard]] int fd() const { return fd_; }
  /// These return the next signal, if one is pending.
  [[nodiscard]] std::optional<int> take() const;
  [[nodiscard]] std::optional<arrival> take_arrival() const;
  /// From now on the next SIGINT or SIGTERM ends the process at once.
  static void let_next_one_kill();

 private:
  int fd_ = -1;
};

/// A source of signals. Its descriptor is readable when a signal is pending.
struct signal_source {
  std::function<int()> fd;
  std::function<std::optional<int>()> take;
};

/// These affect only the calling thread.
void block_signal(int signal);
void unblock_signal(int signal);

/// Ends the process with the default action of `signal`, which was taken before.
[[noreturn]] void end_by(int signal);

/// Lets other threads wake the main one.
class bell {
 public:
  bell();
  bell(const bell&) = delete;
  bell& operator=(const bell&) = delete;
  ~bell();

  /// Any thread may call this.
  void ring() const;
  [[nodiscard]] int fd() const { return fd_; }
  /// Forgets earlier rings.
  void clear() const;

 private:
  int fd_ = -1;
};

/// Waits until one of `fds` is readable or `timeout` is over (absent: for ever).
void wait_for_any(
    absl::Span<const int> fds, std::optional<std::chrono::milliseconds> timeout = std::nullopt);

/// Whether a read would return at once.
[[nodiscard]] bool is_readable(int fd);

}  // namespace atomix
