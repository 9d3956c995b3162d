// SPDX-License-Identifier: Apache-2.0
/// \file The edges of the control flow that the instrumented programs of a node have taken. Guests
/// write them without a system call, so they change no run.
#pragma once

#include "sim/guest/tracing/clock_page.hpp"

#include <cstdint>

namespace atomix::guest {

/// It follows the clock, the gate and the vDSO.
inline constexpr std::int64_t edge_map_address = shared_pages_address + 0x4000;

struct edge_map {
  static constexpr unsigned slot_bits = 18;
  static constexpr unsigned word_count = (1U << slot_bits) / 64;

  /// Only one thread of a node runs at a time.
  void add(std::uint64_t edge) {
    const std::uint64_t slot = edge * 0x9e37'79b9'7f4a'7c15 >> (64 - slot_bits);
    const std::uint64_t bit = std::uint64_t{1} << (slot % 64);
    if ((words[slot / 64] & bit) != 0) return;
    words[slot / 64] |= bit;
    ++count;
  }

  std::uint64_t count;
  std::uint64_t words[word_count];
};

}  // namespace atomix::guest
