// SPDX-License-Identifier: Apache-2.0
#include "sim/world/engine/random_delay.hpp"

#include <bit>
#include <cstdint>

namespace atomix::sim {

sim_duration draw_exponential(prng& rng, sim_duration mean) {
  // The number of leading zeros of a random word is geometric: an exponential in steps of a half
  // life, ln 2 of the mean. The fraction within a step is drawn evenly.
  const auto halves = static_cast<std::uint64_t>(std::countl_zero(rng.next()));
  const std::uint64_t thousandths = halves * 1'000 + rng.below(1'000);
  const sim_duration half_life = mean * 693 / 1'000;
  return half_life * thousandths / 1'000;
}

}  // namespace atomix::sim
