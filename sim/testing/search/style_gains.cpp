// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/style_gains.hpp"

#include <algorithm>
#include <utility>

namespace atomix::testing {

void style_gains::add(aiming_style style, bool has_shown_something_new, std::uint64_t cost) {
  for (sums* const each : {&by_style_.at(std::to_underlying(style)), &all_}) {
    each->gains += has_shown_something_new ? 1 : 0;
    each->cost += cost;
  }
}

// Each style begins with some gains at the usual cost, so that a few runs decide little.
std::uint64_t style_gains::weight_of(aiming_style style) const {
  constexpr std::uint64_t usual = 16;
  constexpr std::uint64_t first_gains = 2;
  const sums& own = by_style_.at(std::to_underlying(style));
  const std::uint64_t cost_of_gain = all_.cost / (all_.gains + 1) + 1;
  const std::uint64_t weight =
      usual * (own.gains + first_gains) * cost_of_gain / (own.cost + first_gains * cost_of_gain);
  return std::clamp(weight, usual / 4, usual * 4);
}

}  // namespace atomix::testing
