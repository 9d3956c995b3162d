// SPDX-License-Identifier: Apache-2.0
/// \file Lets an idle callback thread run the event loop, so that a result reaches its callback,
/// and the callback's next call the socket, without a thread switch.
#pragma once

#include "actors/runtime/sharing_policy.hpp"
#include "actors/runtime/wake_signal.hpp"
#include "actors/runtime/watchdog_timer.hpp"

#include "resources/handle/callbacks/callback_site.hpp"

#include <chrono>
#include <mutex>

namespace atomix::actors {

class reactor;

/// The wake signal of a callback thread. At most one thread runs the loop, and callbacks never run
/// inside it:
///
///   own thread ── a turn has queued callbacks ──► nobody ── they are done ──► callback thread
///       ▲                                          │  ▲                            │
///       └───── one blocks, or they take long ──────┘  └── a turn has queued more ──┘
///
/// Unless `sharing_policy` agrees, the own thread keeps the loop, and wakes the callback thread
/// once after each such turn.
class shared_loop final : public wake_signal, public blocking_listener {
 public:
  /// The loop's own thread takes over after between one and two times `timeout`. Zero: the loop is
  /// never shared.
  explicit shared_loop(std::chrono::nanoseconds timeout) : timeout_(timeout) {}

  /// For the loop's own thread. Returns when `loop` has stopped, and does not use it afterwards.
  /// May be called again after an exception; an exception on the callback thread ends the process.
  void run(reactor& loop);
  /// Whether the caller is inside the loop.
  [[nodiscard]] bool is_here() const;

  void post() override;
  /// For the callback thread, which must keep this alive until it ends.
  void wait() override;
  /// Called when a callback is about to block: the loop's own thread takes over at once.
  void before_blocking() override;

 private:
  using clock = std::chrono::steady_clock;
  enum class runner { own_thread, nobody, callback_thread };

  /// Wakes the callback thread. Returns when the own thread is to run the loop again.
  void hand_over();
  void stand_by();
  /// Takes over the loop for the callback thread. Returns null if that thread must wait for `news_`
  /// instead.
  reactor* take_loop();
  // These require the lock.
  bool try_release();
  void give_back();

  const std::chrono::nanoseconds timeout_;
  semaphore_signal news_;
  clock::time_point idle_since_ = clock::now();  // of the callback thread
  clock::time_point busy_since_ = idle_since_;
  mutable std::mutex mutex_;  // guards all below
  reactor* loop_ = nullptr;
  runner runner_ = runner::own_thread;
  sharing_policy policy_;
  watchdog_timer watchdog_;  // armed whenever no thread runs the loop
};

}  // namespace atomix::actors
