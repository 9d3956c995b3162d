// SPDX-License-Identifier: Apache-2.0
/// \file Starts the threads of the library, which run in the user's process.
#pragma once

#include <functional>
#include <optional>
#include <thread>

namespace atomix {

/// Runs `work` on a thread that blocks all signals except faults such as SIGSEGV, so that signals
/// reach the user's threads.
/// Returns nothing if no thread can be started at the moment.
[[nodiscard]] std::optional<std::thread> start_thread(std::function<void()> work);

/// `start_thread` for constructors. Throws std::system_error if it fails.
[[nodiscard]] std::thread start_thread_or_throw(std::function<void()> work);

}  // namespace atomix
