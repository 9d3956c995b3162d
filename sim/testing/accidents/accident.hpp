// SPDX-License-Identifier: Apache-2.0
/// \file Where a run was when it crashed or hung. A signal handler may call all of this.
#pragma once

#include "sim/world/engine/time.hpp"

#include <absl/functional/function_ref.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace atomix::testing {

/// Plain data. Its addresses are also valid in the parent of a forked process.
struct accident {
  const char* what = nullptr;  ///< a literal: "crashed with SIGBUS"; null: nothing has happened
  bool is_hang = false;
  std::array<char, 64> node{};  ///< the node whose code ran; empty: unknown
  sim::sim_time at = 0;
  std::uint64_t step = 0;  ///< as `run_options::until_event` counts; 0: outside the run's world
  std::array<void*, 32> frames{};
  std::size_t depth = 0;

  /// Fills in the place from the calling thread. The stack begins below the frame of `caller`.
  /// Requires: `prepare_accidents` was called.
  void locate(const void* caller);
  /// Writes one line for each of the innermost stack frames to `out`.
  void write_stack(absl::FunctionRef<void(std::string_view)> out) const;
};

/// Loads the unwinder, which allocates and so must not happen in a signal handler.
void prepare_accidents();

/// Returns the number of steps that the world of this thread has begun; 0 if there is none.
[[nodiscard]] std::uint64_t steps_so_far();

}  // namespace atomix::testing
