// SPDX-License-Identifier: Apache-2.0
/// \file Starts the threads of the library, which live in somebody else's process.
#pragma once

#include <functional>
#include <optional>
#include <thread>

namespace atomix {

/// Runs `work` on a thread that blocks all signals but those of faults, so that signals reach the
/// user's threads.
/// None if the process can have no further thread at the moment.
[[nodiscard]] std::optional<std::thread> start_thread(std::function<void()> work);

/// The same for constructors. Throws std::system_error.
[[nodiscard]] std::thread start_thread_or_throw(std::function<void()> work);

/// For the child of a `fork` on such a thread: restores the signal mask of the user's thread from
/// which it descends. Does nothing on other threads. Async-signal-safe.
void leave_library_thread();

}  // namespace atomix
