// SPDX-License-Identifier: Apache-2.0
/// \file Limits that are too large for a simulated run to reach. The simulator can make them tiny;
/// in every other build they are the constants that the callers pass.
#pragma once

#ifdef ATOMIX_COMMON
#error "This differs in the simulator: include it in the source itself, and run cmake again."
#endif

#include <cstdint>

namespace atomix {

#ifdef ATOMIX_SIMULATION

/// While this exists, on this thread, each count is limited to 3, each MiB of a size to one byte,
/// and each MiB of a step of disk work to one KiB.
class tiny_limits {
 public:
  tiny_limits();
  tiny_limits(const tiny_limits&) = delete;
  tiny_limits& operator=(const tiny_limits&) = delete;
  ~tiny_limits();

 private:
  bool were_tiny_;
};

[[nodiscard]] std::uint64_t count_limit(std::uint64_t usual);
[[nodiscard]] std::uint64_t bytes_limit(std::uint64_t usual);
[[nodiscard]] std::uint64_t step_limit(std::uint64_t usual);

/// Reports that a call of a machine may visit this many elements. The simulator lets time pass for
/// them.
void note_visits(std::uint64_t elements);
/// Returns the sum of `note_visits` on this thread since the last call.
[[nodiscard]] std::uint64_t take_visits();

#else

[[nodiscard]] constexpr std::uint64_t count_limit(std::uint64_t usual) {
  return usual;
}
[[nodiscard]] constexpr std::uint64_t bytes_limit(std::uint64_t usual) {
  return usual;
}
[[nodiscard]] constexpr std::uint64_t step_limit(std::uint64_t usual) {
  return usual;
}
constexpr void note_visits(std::uint64_t /*elements*/) {}

#endif

}  // namespace atomix
