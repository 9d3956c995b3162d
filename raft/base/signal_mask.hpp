// SPDX-License-Identifier: Apache-2.0
/// \file The signal masks of the library's threads. These block all signals, except while they run
/// a callback: its child processes inherit the mask.
/// Internal: installed only because other headers need it.
#pragma once

#include <cstdint>

namespace atomix {

/// A set of blocked signals. The default is the mask of the library's threads.
class signal_mask {
 public:
  /// The mask for a callback that this thread registers.
  /// Cost: a system call on a user's thread; none on the library's, or in the simulator.
  [[nodiscard]] static signal_mask of_this_thread();
  /// Reads the mask of this thread from the kernel.
  [[nodiscard]] static signal_mask read();
  /// Makes this the kernel's mask of this thread. Async-signal-safe.
  void write() const;
  /// Returns this mask with the signals that are pending for this thread.
  [[nodiscard]] signal_mask with_pending() const;

  friend bool operator==(signal_mask, signal_mask) = default;

 private:
  std::uint64_t bits_ = ~std::uint64_t{0};  // bit 0 is signal 1
};

/// While it lives, a thread of the library has this mask. It does nothing on other threads.
class under_signal_mask {
 public:
  explicit under_signal_mask(signal_mask mask);
  under_signal_mask(const under_signal_mask&) = delete;
  under_signal_mask& operator=(const under_signal_mask&) = delete;
  ~under_signal_mask();

 private:
  signal_mask outer_;
};

/// While it lives, this thread keeps the mask of one callback until the next begins. So a batch of
/// callbacks costs the system calls of one.
class batch_of_callbacks {
 public:
  batch_of_callbacks();
  batch_of_callbacks(const batch_of_callbacks&) = delete;
  batch_of_callbacks& operator=(const batch_of_callbacks&) = delete;
  ~batch_of_callbacks();
};

/// While it lives, the callbacks that this thread registers are the library's own, and block all
/// signals.
class own_callbacks {
 public:
  own_callbacks();
  own_callbacks(const own_callbacks&) = delete;
  own_callbacks& operator=(const own_callbacks&) = delete;
  ~own_callbacks();
};

/// Returns the mask of the user's thread from which a thread that starts now descends. `present` is
/// the mask of the starting thread.
[[nodiscard]] signal_mask mask_for_descendant(signal_mask present);
/// Marks this thread as the library's. Requires: it blocks all signals.
void enter_library_thread(signal_mask of_ancestor);
/// For the child of a `fork` on such a thread: it gets the mask of the running callback, or else
/// that of the ancestor. Does nothing on other threads. Async-signal-safe.
void leave_library_thread();

}  // namespace atomix
