// SPDX-License-Identifier: Apache-2.0
/// \file How the library stores a user's callback: with the signal mask of the registering thread,
/// and so that its captures are not destroyed on the event loop, where they could not wait.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/handle/callbacks/callback_queue.hpp"

#include "raft/base/signal_mask.hpp"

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

/// Returns `callback` so that it blocks the signals that this thread blocks now.
template <class Result, class... Arguments>
[[nodiscard]] std::function<Result(Arguments...)> with_signal_mask(
    std::function<Result(Arguments...)> callback) {
  const signal_mask mask = signal_mask::of_this_thread();
  if (mask == signal_mask{} || !callback) return callback;
  return [mask, callback = std::move(callback)](Arguments... arguments) {
    const under_signal_mask masked{mask};
    return callback(std::forward<Arguments>(arguments)...);
  };
}

/// `with_signal_mask` and `owned_off_loop` for a callback that the library stores. Copies of the
/// result share the captures.
template <class Result, class... Arguments>
[[nodiscard]] std::function<Result(Arguments...)> kept_off_loop(
    const std::shared_ptr<callback_queue>& queue, std::function<Result(Arguments...)> callback) {
  callback = with_signal_mask(std::move(callback));
  if (queue == nullptr || !callback) return callback;
  return [kept = owned_off_loop(queue, std::move(callback))](Arguments... arguments) {
    return (*kept)(std::forward<Arguments>(arguments)...);
  };
}

}  // namespace atomix::resources
