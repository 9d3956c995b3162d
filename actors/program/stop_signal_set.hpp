// SPDX-License-Identifier: Apache-2.0
/// \file Hears SIGINT and SIGTERM for `atomix::run`, beside an `asio::signal_set` of the user's.
#pragma once

#include <asio/io_context.hpp>
#include <asio/signal_set.hpp>
#include <asio/steady_timer.hpp>

#include <functional>

namespace atomix::actors {

/// Asio tells all of its signal sets of a signal. But our copy of Asio has its own names, so it and
/// the user's copy would each replace the other's handler. This class lets both hear the signal.
/// Any other handler is replaced, as Asio replaces it.
///
/// One thread runs `loop` and calls the methods. A process may have several objects.
class stop_signal_set {
 public:
  explicit stop_signal_set(asio::io_context& loop) : signals_(loop), next_check_(loop) {}
  stop_signal_set(const stop_signal_set&) = delete;
  stop_signal_set& operator=(const stop_signal_set&) = delete;
  // NOLINTNEXTLINE(bugprone-exception-escape): an exception ends the process
  ~stop_signal_set() { stop_listening(); }

  /// Calls `on_signal` on the loop, with the number of each signal that arrives.
  /// Requires: this object is not listening.
  void listen(std::function<void(int)> on_signal);

  /// When the last object stops, a signal goes to the user's sets, or else has its default action.
  void stop_listening();

 private:
  void await_signal();
  void check_handlers_later();

  asio::signal_set signals_;
  asio::steady_timer next_check_;
  std::function<void(int)> on_signal_;
  bool is_listening_ = false;
};

}  // namespace atomix::actors
