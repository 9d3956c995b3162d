// SPDX-License-Identifier: Apache-2.0
/// \file The virtual time as guests read it, without a system call.
#pragma once

#include <cstdint>

namespace atomix::guest {

/// Far from all that programs map by themselves, and inside what sanitizers leave to them.
inline constexpr std::int64_t shared_pages_address = 0x7e80'0000'0000;

struct clock_page {
  /// So that no two reads show the same time.
  static constexpr std::int64_t cost_of_read_ns = 50;

  std::int64_t monotonic_ns;
  std::int64_t day_ahead_ns;
  std::int64_t reads_left;  ///< further reads are system calls, so that a loop of reads ends
};

}  // namespace atomix::guest
