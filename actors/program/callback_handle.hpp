// SPDX-License-Identifier: Apache-2.0
/// \file The handle that keeps a program's timer or socket callback registered.
#pragma once

#include <functional>
#include <utility>

namespace atomix {

/// Owns a callback of a `context`. The callback is not called after the handle is destroyed or
/// cancelled, nor after the program has returned. Use it on the program's thread only.
class [[nodiscard]] callback_handle {
 public:
  /// A handle that owns nothing.
  callback_handle() = default;
  /// For the library: `cancel` ends the callback.
  explicit callback_handle(std::function<void()> cancel) : cancel_(std::move(cancel)) {}
  /// Takes over the callback, and leaves `other` empty.
  callback_handle(callback_handle&& other) noexcept : cancel_(std::exchange(other.cancel_, {})) {}
  /// Cancels the callback that this handle owns, then takes over that of `other`.
  // NOLINTNEXTLINE(bugprone-exception-escape): an exception ends the process
  callback_handle& operator=(callback_handle&& other) noexcept {
    const callback_handle replaced{std::exchange(cancel_, std::exchange(other.cancel_, {}))};
    return *this;
  }
  callback_handle(const callback_handle&) = delete;
  callback_handle& operator=(const callback_handle&) = delete;
  ~callback_handle() { cancel(); }  // NOLINT(bugprone-exception-escape): as above

  /// Ends the callback. The callback itself may call this.
  void cancel() {
    if (const auto end = std::exchange(cancel_, {})) end();
  }
  /// Lets the callback go on without this handle, until the program returns.
  void detach() { cancel_ = nullptr; }

 private:
  std::function<void()> cancel_;
};

}  // namespace atomix
