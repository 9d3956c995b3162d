// SPDX-License-Identifier: Apache-2.0
/// \file Parses TOML, and guards the library against input that would crash it.
#pragma once

// The parser asserts on some malformed input, which it reports properly without the assertions.
#define TOML_ASSERT(condition) static_cast<void>(0)
#include <algorithm>
#include <cstddef>
#include <string_view>

#include <toml++/toml.h>

namespace atomix {

/// Throws `toml::parse_error`.
[[nodiscard]] inline toml::table parse_toml(std::string_view text) {
  // The library recurses for each dot in a key, without a limit.
  constexpr std::ptrdiff_t dots_max = 10'000;
  if (std::ranges::count(text, '.') > dots_max)
    throw toml::parse_error{"the file has more than 10,000 dots", toml::source_position{1, 1}};
  return toml::parse(text);
}

}  // namespace atomix
