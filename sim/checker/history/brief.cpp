// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/brief.hpp"

#include "actors/history/value_text.hpp"
#include "sim/checker/history/cat.hpp"

#include "raft/base/utf8.hpp"

#include <algorithm>
#include <cstddef>

namespace atomix::checker {
namespace {

constexpr std::size_t whole_max = 64;  // bytes
constexpr std::size_t head_max = 32;
constexpr std::size_t tail_max = 16;
constexpr std::string_view replacement_character = "\xef\xbf\xbd";

// Whether `character` is an ASCII control, or a two-byte (C1) control.
bool is_control(std::string_view character) {
  const auto last = static_cast<unsigned char>(character.back());
  return character.size() == 1 ? last < 0x20U || last == 0x7fU
                               : character.front() == '\xc2' && last < 0xa0U;
}

std::string printable(std::string_view text) {
  std::string clean;
  while (!text.empty()) {
    const std::size_t size = first_character(text).size;
    const std::string_view character = text.substr(0, std::max<std::size_t>(size, 1));
    clean += size == 0 || is_control(character) ? replacement_character : character;
    text.remove_prefix(character.size());
  }
  return clean;
}

bool is_inside(std::string_view text, std::size_t at) {
  return at > 0 && at < text.size() && (static_cast<unsigned char>(text[at]) & 0xc0U) == 0x80U;
}

// `dropped` is the number of characters that were already cut from the middle.
std::string shortened(std::string_view text, std::size_t dropped) {
  if (text.size() <= whole_max && dropped == 0) return printable(text);
  std::size_t head = head_max;
  std::size_t tail = text.size() - tail_max;
  // A character has at most four bytes; a longer sequence is invalid.
  for (std::size_t i = 0; i < 3 && is_inside(text, head); ++i)
    --head;
  for (std::size_t i = 0; i < 3 && is_inside(text, tail); ++i)
    ++tail;
  const std::size_t left_out = dropped + count_characters(text.substr(head, tail - head));
  return cat(
      printable(text.substr(0, head)),
      " ... ",
      left_out,
      " characters ... ",
      printable(text.substr(tail)));
}

}  // namespace

std::string brief_text(std::string_view text) {
  return shortened(text, 0);
}

std::string brief(const value& v) {
  constexpr std::size_t kept = 256;  // bytes kept at each end while the text is built
  std::string text;
  std::size_t dropped = 0;
  write_text(v, [&](std::string_view piece) {
    text += piece;
    if (text.size() <= 4 * kept) return;
    const std::string_view middle = std::string_view{text}.substr(kept, text.size() - 2 * kept);
    dropped += count_characters(middle);
    text.erase(kept, middle.size());
  });
  return shortened(text, dropped);
}

}  // namespace atomix::checker
