// SPDX-License-Identifier: Apache-2.0
/// \file Text of users and of other processes, made safe for a terminal or a log.
#pragma once

#include "raft/base/utf8.hpp"

#include <algorithm>
#include <string>
#include <string_view>

namespace atomix {

/// Whether a terminal obeys this UTF-8 character instead of showing it.
[[nodiscard]] constexpr bool is_control_character(std::string_view c) {
  const auto is_within = [c](std::string_view first, std::string_view last) {
    return first <= c && c <= last;
  };
  return c < " " || is_within("\x7f", "\xc2\x9f")
         || is_within("\xe2\x80\xa8", "\xe2\x80\xae")   // NOLINT: line separators, text direction
         || is_within("\xe2\x81\xa6", "\xe2\x81\xa9");  // NOLINT: isolates of text direction
}

/// Returns `text` as one line of valid UTF-8. Control characters and invalid bytes are written as
/// \x0a.
[[nodiscard]] inline std::string visible(std::string_view text) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string line;
  line.reserve(text.size());
  while (!text.empty()) {
    const std::size_t size = utf8_sequence(text, 0);
    const std::string_view character = text.substr(0, std::max<std::size_t>(size, 1));
    text.remove_prefix(character.size());
    if (size > 0 && !is_control_character(character)) {
      line += character;
      continue;
    }
    for (const char c : character) {
      const auto byte = static_cast<unsigned char>(c);
      line += {'\\', 'x', digits[byte >> 4U], digits[byte & 15U]};
    }
  }
  return line;
}

}  // namespace atomix
