// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/utf8.hpp"

#include <algorithm>

namespace atomix::checker {
namespace {

std::uint32_t byte_at(std::string_view text, std::size_t i) {
  return static_cast<unsigned char>(text[i]);
}

bool continues(char c) {
  return (static_cast<unsigned char>(c) & 0xc0U) == 0x80U;
}

bool is_high(std::uint32_t code) {
  return code >= 0xd800U && code < 0xdc00U;
}

enum class byte_order : std::uint8_t { little, big };

// Without a byte order mark, the first character decides: histories and scenarios begin in ASCII.
std::optional<byte_order> order_of_utf16(std::string_view file) {
  if (file.size() < 2) return std::nullopt;
  if (file.starts_with("\xff\xfe") || (file[0] != '\0' && file[1] == '\0'))
    return byte_order::little;
  if (file.starts_with("\xfe\xff") || (file[0] == '\0' && file[1] != '\0')) return byte_order::big;
  return std::nullopt;
}

std::string from_utf16(std::string_view file, byte_order order) {
  const std::size_t high_byte = order == byte_order::big ? 0 : 1;
  const auto unit_at = [&](std::size_t i) {
    return (byte_at(file, i + high_byte) << 8U) | byte_at(file, i + 1 - high_byte);
  };
  std::string text;
  text.reserve(file.size() / 2);
  for (std::size_t i = unit_at(0) == 0xfeffU ? 2 : 0; i + 1 < file.size(); i += 2) {
    const std::uint32_t unit = unit_at(i);
    const auto both = i + 3 < file.size() ? joined(unit, unit_at(i + 2)) : std::nullopt;
    append_utf8(text, both.value_or(unit));
    if (both) i += 2;
  }
  return text;
}

}  // namespace

void append_utf8(std::string& text, std::uint32_t code) {
  const auto add = [&text](std::uint32_t byte) {
    text += static_cast<char>(byte);
  };
  if (code < 0x80U) return add(code);
  if (code < 0x800U) {
    add(0xc0U | (code >> 6U));
    return add(0x80U | (code & 0x3fU));
  }
  if (code < 0x10000U) {
    add(0xe0U | (code >> 12U));
  } else {
    add(0xf0U | (code >> 18U));
    add(0x80U | ((code >> 12U) & 0x3fU));
  }
  add(0x80U | ((code >> 6U) & 0x3fU));
  add(0x80U | (code & 0x3fU));
}

std::size_t first_character(std::string_view text) {
  if (text.empty()) return 0;
  const std::uint32_t first = byte_at(text, 0);
  if (first < 0x80U) return 1;
  const std::size_t size = first >= 0xf0U ? 4 : first >= 0xe0U ? 3 : 2;
  if (first < 0xc2U || first > 0xf4U || text.size() < size) return 0;
  const std::string_view rest = text.substr(1, size - 1);
  if (!std::all_of(rest.begin(), rest.end(), continues)) return 0;
  // An overlong encoding, a surrogate, or a code point above U+10FFFF.
  const std::uint32_t second = byte_at(text, 1);
  const bool wrong = (first == 0xe0U && second < 0xa0U) || (first == 0xedU && second >= 0xa0U)
                     || (first == 0xf0U && second < 0x90U) || (first == 0xf4U && second >= 0x90U);
  return wrong ? 0 : size;
}

std::size_t count_characters(std::string_view text) {
  return text.size() - static_cast<std::size_t>(std::count_if(text.begin(), text.end(), continues));
}

std::size_t first_space(std::string_view text) {
  const std::size_t size = first_character(text);
  if (size == 0 || size == 4) return 0;
  std::uint32_t code = byte_at(text, 0) & (size == 1 ? 0x7fU : 0x7fU >> size);
  for (std::size_t i = 1; i < size; ++i)
    code = (code << 6U) | (byte_at(text, i) & 0x3fU);
  constexpr std::uint32_t ranges[][2] = {
      {0x09, 0x0d},
      {0x1c, 0x20},
      {0x85, 0x85},
      {0xa0, 0xa0},
      {0x1680, 0x1680},
      {0x2000, 0x200b},
      {0x2028, 0x2029},
      {0x202f, 0x202f},
      {0x205f, 0x205f},
      {0x3000, 0x3000},
      {0xfeff, 0xfeff}};
  const auto has_it = [code](const auto& range) {
    return range[0] <= code && code <= range[1];
  };
  return std::ranges::any_of(ranges, has_it) ? size : 0;
}

std::optional<std::uint32_t> joined(std::uint32_t high, std::uint32_t low) {
  if (!is_high(high) || low < 0xdc00U || low > 0xdfffU) return std::nullopt;
  return 0x10000U + ((high - 0xd800U) << 10U) + (low - 0xdc00U);
}

std::string_view as_utf8(std::string_view file, std::string& storage) {
  if (file.starts_with("\xef\xbb\xbf")) return file.substr(3);
  const auto order = order_of_utf16(file);
  if (!order) return file;
  storage = from_utf16(file, *order);
  return storage;
}

}  // namespace atomix::checker
