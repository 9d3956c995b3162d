// SPDX-License-Identifier: Apache-2.0
#include "instrumentation/constant.hpp"

#include <algorithm>
#include <utility>

#ifdef ATOMIX_SIMULATION

namespace atomix {
namespace {

thread_local constant_values present_constants{};

#define ATOMIX_CONSTANT_RANGE(name, least, most) constant_range{#name, least, most},
constexpr std::array constant_ranges{ATOMIX_CONSTANTS(ATOMIX_CONSTANT_RANGE)};
#undef ATOMIX_CONSTANT_RANGE

}  // namespace

const constant_range& range_of_constant(std::size_t index) {
  return constant_ranges.at(index);
}

drawn_constants::drawn_constants(const constant_values& values)
    : before_(std::exchange(present_constants, values)) {}

drawn_constants::~drawn_constants() {
  present_constants = before_;
}

std::uint64_t drawn(constant which, std::uint64_t usual) {
  const auto index = static_cast<std::size_t>(which);
  const std::uint64_t value = present_constants[index];
  return value == 0 ? usual : std::min(std::max(value, constant_ranges[index].least), usual);
}

}  // namespace atomix

#endif
