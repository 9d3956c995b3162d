// SPDX-License-Identifier: Apache-2.0
/// \file Keeps the destructors of users' captures off the event loop, where they could not wait.
#pragma once

#include "resources/handle/callbacks/callback_queue.hpp"

#include <functional>
#include <memory>
#include <utility>

namespace atomix::resources {

/// Returns a shared pointer to `value` that `queue` destroys, whichever owner is the last. If
/// `queue` is null, the last owner destroys it.
template <class T>
[[nodiscard]] std::shared_ptr<T> owned_off_loop(
    const std::shared_ptr<callback_queue>& queue, T value) {
  auto made = std::make_shared<T>(std::move(value));
  if (queue == nullptr) return made;
  T* const address = made.get();
  return {address, [queue, only = std::move(made)](T* /*same*/) mutable {
            queue->dispose(std::move(only));
          }};
}

/// `owned_off_loop` for a callback that the library stores. Copies of the result share the
/// captures.
template <class Result, class... Arguments>
[[nodiscard]] std::function<Result(Arguments...)> kept_off_loop(
    const std::shared_ptr<callback_queue>& queue, std::function<Result(Arguments...)> callback) {
  if (queue == nullptr || !callback) return callback;
  return [kept = owned_off_loop(queue, std::move(callback))](Arguments... arguments) {
    return (*kept)(std::forward<Arguments>(arguments)...);
  };
}

}  // namespace atomix::resources
