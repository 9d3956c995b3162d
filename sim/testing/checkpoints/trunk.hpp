// SPDX-License-Identifier: Apache-2.0
/// \file The process of a checkpoint. It runs a scenario up to a moment, and then forks a branch
/// for each request.
#pragma once

#include "sim/testing/campaign/runner.hpp"
#include "sim/testing/checkpoints/local_socket.hpp"

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>

namespace atomix::testing {

/// The beginning that several runs share.
struct run_beginning {
  sim::scenario what;
  sim::sim_duration length = 0;  ///< after the guests are ready: see `sim::branch_point`
};

/// What a trunk tells its campaign, in memory that they share.
struct trunk_status {
  enum class phase : std::uint8_t { running, serving, refused };

  std::atomic<phase> now = phase::running;
  /// Also of its guests, and of the branches that have ended.
  std::atomic<std::int64_t> cpu_ms = 0;
  std::array<char, 200> refusal{};  ///< why it cannot fork; written before `now`
};

/// A request is a socket. Its peer sends a scenario file, and gets the `answer_of` that run.
/// The process exits at the end of `requests`. Call this in a forked child.
[[noreturn]] void become_trunk(
    runner& runs,
    const run_beginning& beginning,
    std::chrono::milliseconds hang_limit,
    local_socket requests,
    trunk_status& status);

}  // namespace atomix::testing
