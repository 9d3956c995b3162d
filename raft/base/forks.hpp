// SPDX-License-Identifier: Apache-2.0
/// \file Safety after `fork`: the child has the library's memory, but none of its threads. A mutex
/// of an inherited object may stay locked forever, so the child locks none.
/// Internal: installed only because other headers need it.
#pragma once

#include <absl/status/status.h>

#include <atomic>
#include <cstdint>

namespace atomix {

/// Tells whether the object that contains it was created before a `fork`, in the parent. Lock-free.
class fork_mark {
 public:
  fork_mark() : made_after_(forks.load(std::memory_order_relaxed)) {}
  [[nodiscard]] bool is_inherited() const {
    return made_after_ != forks.load(std::memory_order_relaxed);
  }

 private:
  friend class fork_watch;
  static std::atomic<std::uint32_t> forks;

  std::uint32_t made_after_;
};

/// The error of every call on an inherited object.
[[nodiscard]] absl::Status inherited_by_fork();

/// Forks are tracked only while a `fork_watch` exists; each client and replica has one. The child
/// then closes its copies of the library's descriptors.
class fork_watch {
 public:
  fork_watch();
  fork_watch(const fork_watch&) = delete;
  fork_watch& operator=(const fork_watch&) = delete;
  ~fork_watch();

 private:
  static void enter_child();
};

/// While it lives, a forked child closes its copy of this descriptor. The copy would keep a
/// connection, a port or the lock of a directory after the parent has ended.
/// Requires: this object is destroyed before the descriptor is closed.
class closed_in_children {
 public:
  /// A negative descriptor is ignored.
  explicit closed_in_children(int descriptor = -1);
  closed_in_children(closed_in_children&& other) noexcept;
  closed_in_children& operator=(closed_in_children&& other) noexcept;
  closed_in_children(const closed_in_children&) = delete;
  closed_in_children& operator=(const closed_in_children&) = delete;
  ~closed_in_children();

 private:
  int descriptor_;
};

}  // namespace atomix
