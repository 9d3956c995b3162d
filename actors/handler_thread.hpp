// SPDX-License-Identifier: Apache-2.0
/// \file Threads for long handlers of users, beside the thread of callbacks.
#pragma once

#include "actors/runtime/callback_thread.hpp"

#include <memory>
#include <thread>

namespace atomix::actors {

/// See `invoker::new_thread`.
[[nodiscard]] inline std::shared_ptr<callback_queue> new_handler_thread() {
  const auto thread = std::make_shared<callback_thread>();
  const auto finish = [thread](callback_queue* /*same*/) {
    if (!thread->is_here()) return thread->finish();
    // A handler cannot wait for the end of its own thread: another one does.
    std::thread{&callback_thread::finish, thread}.detach();
  };
  return {thread.get(), finish};
}

}  // namespace atomix::actors
