// SPDX-License-Identifier: Apache-2.0
/// \file The time of day in the simulated world, in milliseconds since 1970 (UTC).
#pragma once

#include "sim/world/engine/time.hpp"
#include "sim/world/engine/world.hpp"

#include <cstdint>
#include <functional>

namespace atomix::sim {

/// The world begins at 2020-01-01T00:00:00Z.
inline constexpr std::uint64_t first_time_of_day_ms = 1'577'836'800'000;
/// The most by which a server's time of day differs from the true one.
inline constexpr std::uint64_t time_of_day_error_ms_max = 300;

[[nodiscard]] constexpr std::uint64_t time_of_day_ms_at(sim_time at) {
  return first_time_of_day_ms + at / millisecond;
}

/// The clock of one process of a server. Its error follows from `seed`, so the time may go back
/// when the leader changes.
[[nodiscard]] inline std::function<std::uint64_t()> time_of_day_of(
    const world& where, std::uint64_t seed) {
  return [&where, ahead = seed % (2 * time_of_day_error_ms_max + 1)] {
    return time_of_day_ms_at(where.now()) - time_of_day_error_ms_max + ahead;
  };
}

}  // namespace atomix::sim
