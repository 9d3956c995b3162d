// SPDX-License-Identifier: Apache-2.0
/// \file Characters in UTF-8. These calls use only ICU's macros, so they need no library.
#pragma once

#include <unicode/utf8.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace atomix {

struct utf8_character {
  UChar32 code = 0;
  std::size_t size = 0;  ///< in bytes; 0: the text is empty, or begins with invalid bytes
};

// NOLINTNEXTLINE(readability-function-size): ICU's macro nests deeply
[[nodiscard]] inline utf8_character first_character(std::string_view text) {
  if (text.empty()) return {};
  const auto* const bytes = reinterpret_cast<const std::uint8_t*>(text.data());
  const std::size_t length = text.size();
  utf8_character first;
  U8_NEXT(bytes, first.size, length, first.code);  // NOLINT: the macro is written in C
  return first.code < 0 ? utf8_character{} : first;
}

/// Size of the UTF-8 sequence that starts at `at`, 0 if there is none.
[[nodiscard]] inline std::size_t utf8_sequence(std::string_view text, std::size_t at) {
  return first_character(text.substr(at)).size;
}

[[nodiscard]] inline bool is_utf8(std::string_view text) {
  constexpr std::uint64_t high_bits = 0x8080'8080'8080'8080U;
  // Histories have gigabytes, nearly all of ASCII, so that is skipped in blocks.
  std::array<std::uint64_t, 4> block{};
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(at + sizeof block, text.size());
    if (end - at == sizeof block) {
      std::memcpy(block.data(), &text[at], sizeof block);
      if (((block[0] | block[1] | block[2] | block[3]) & high_bits) == 0) at = end;
    }
    while (at < end) {
      const std::size_t size = U8_IS_SINGLE(text[at]) ? 1 : utf8_sequence(text, at);
      if (size == 0) return false;
      at += size;
    }
  }
  return true;
}

/// Counts the bytes that do not continue a character.
[[nodiscard]] inline std::size_t count_characters(std::string_view text) {
  return static_cast<std::size_t>(
      std::ranges::count_if(text, [](char c) { return !U8_IS_TRAIL(c); }));
}

/// Appends a code point. A lone UTF-16 surrogate takes three bytes, so that it is preserved.
// NOLINTNEXTLINE(readability-function-size): ICU's macro nests deeply
inline void append_utf8(std::string& text, std::uint32_t code) {
  std::array<std::uint8_t, U8_MAX_LENGTH> bytes{};
  std::size_t size = 0;
  U8_APPEND_UNSAFE(bytes, size, code);  // NOLINT: the macro is written in C
  text.append(reinterpret_cast<const char*>(bytes.data()), size);
}

/// Writes each byte that is not UTF-8 as `prefix` and two hexadecimal digits.
[[nodiscard]] inline std::string escape_invalid_utf8(std::string_view text, const char* prefix) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string escaped;
  escaped.reserve(text.size());
  while (!text.empty()) {
    const std::size_t size = first_character(text).size;
    const auto byte = static_cast<unsigned char>(text.front());
    escaped += text.substr(0, size);
    if (size == 0) escaped.append(prefix).append({digits[byte >> 4U], digits[byte & 15U]});
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return escaped;
}

}  // namespace atomix
