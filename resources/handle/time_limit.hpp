// SPDX-License-Identifier: Apache-2.0
/// \file A limit in real time for any call.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/invoker.hpp"

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

namespace atomix::resources {

/// See `handle::within`.
template <class T>
[[nodiscard]] future<T> with_time_limit(
    invoker& session, std::chrono::milliseconds timeout, const future<T>& call) {
  using state = future_state<result_t<T>>;
  struct race {
    promise<T> result;
    std::shared_ptr<call_control> control;  // only the winner uses it
    std::atomic<bool> is_decided = false;
  };
  const auto both = std::make_shared<race>();
  both->result = promise<T>{session.callbacks()};
  both->control = call.control();
  future_access::state(call).attach_at_once([both](state& ready) {
    if (both->is_decided.exchange(true)) return;
    // A codec must not run on the event loop, so the value is read later.
    future_access::state(both->result.get_future()).set_later([from = ready.shared_from_this()] {
      return from->value();
    });
    both->control.reset();
  });
  session.call_after(timeout, [weak = std::weak_ptr{both}, timeout] {
    const auto open = weak.lock();
    if (open == nullptr || open->is_decided.exchange(true)) return;
    if (const auto control = std::move(open->control)) control->give_up();
    open->result.set(unknown_outcome(
        absl::DeadlineExceededError(
            "The call had no result within " + std::to_string(timeout.count()) + " ms.")));
  });
  return both->result.get_future().controlled_by(call.control());
}

}  // namespace atomix::resources
