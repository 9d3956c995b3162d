// SPDX-License-Identifier: Apache-2.0
/// \file Removes a listener or state watcher on destruction. If the machine only sends events after
/// a `Listen` command, use `subscription`.
#pragma once

#include "resources/handle/invoker.hpp"

#include "raft/base/forks.hpp"

#include <functional>
#include <memory>
#include <utility>

namespace atomix {

/// Keeps a listener registered until it is destroyed. If a handle returned it, it also keeps that
/// handle's session alive.
class listening {
 public:
  listening() = default;
  /// Calls `forget` once, at `cancel` or at destruction.
  explicit listening(std::function<void()> forget) : forget_(std::move(forget)) {}
  /// Owns the listener `id` of `session`.
  listening(const std::shared_ptr<invoker>& session, listener_id id)
      : listening([weak = std::weak_ptr(session), id] {
          if (const auto by = weak.lock()) by->forget(id);
        }) {}
  /// Takes over the listener, and leaves `other` empty.
  listening(listening&& other) noexcept
      : forget_(std::exchange(other.forget_, nullptr)), made_(other.made_) {}
  /// Cancels the current listener, then takes over that of `other`.
  listening& operator=(listening&& other) noexcept {
    if (this == &other) return *this;
    cancel();
    forget_ = std::exchange(other.forget_, nullptr);
    made_ = other.made_;
    return *this;
  }
  listening(const listening&) = delete;
  listening& operator=(const listening&) = delete;
  ~listening() { cancel(); }

  /// Removes the listener now. Further calls do nothing.
  void cancel() {
    const auto forget = std::exchange(forget_, nullptr);
    if (forget && !made_.is_inherited()) forget();
  }
  /// For handles: returns the same listener, which keeps `needed` alive until the listener is
  /// removed.
  [[nodiscard]] listening keeping(std::shared_ptr<const void> needed) && {
    return listening{[forget = std::exchange(forget_, nullptr), needed = std::move(needed)] {
      if (forget) forget();
    }};
  }

 private:
  std::function<void()> forget_;
  fork_mark made_;
};

}  // namespace atomix
