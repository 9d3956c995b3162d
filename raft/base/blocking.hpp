// SPDX-License-Identifier: Apache-2.0
/// \file Whether this thread may wait for a future.
/// Internal: installed only because other headers need it.
#pragma once

namespace atomix {

/// Sets whether this thread may wait for a future, and returns the earlier setting.
bool allow_blocking(bool is_allowed);
/// False on a thread that runs an event loop.
[[nodiscard]] bool may_block();
/// While it lives, this thread may not wait for a future.
class without_blocking {
 public:
  without_blocking() = default;
  without_blocking(const without_blocking&) = delete;
  without_blocking& operator=(const without_blocking&) = delete;
  ~without_blocking() { allow_blocking(was_allowed_); }

 private:
  bool was_allowed_ = allow_blocking(false);
};
/// Throws std::logic_error on a thread that would have to complete the future itself.
/// Also notifies the thread's `blocking_listener`.
void check_blocking_is_allowed();

/// Is notified before its thread waits for a future.
class blocking_listener {
 public:
  blocking_listener() = default;
  blocking_listener(const blocking_listener&) = delete;
  blocking_listener& operator=(const blocking_listener&) = delete;
  virtual ~blocking_listener() = default;
  virtual void before_blocking() = 0;
};
/// Sets the listener of this thread; null: none.
void listen_to_blocking(blocking_listener* listener);

}  // namespace atomix
