// SPDX-License-Identifier: Apache-2.0
#include "actors/config/invisible_text.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>

namespace atomix {
namespace {

struct character {
  std::string_view bytes;  // as UTF-8
  const char* name;
};
// The Unicode separators and zero-width format characters that occur in practice.
constexpr std::array<character, 24> invisible{{
    {"\xC2\xA0", "a no-break space (U+00A0)"},
    {"\xC2\xAD", "a soft hyphen (U+00AD)"},
    {"\xE1\x9A\x80", "an ogham space (U+1680)"},
    {"\xE2\x80\x80", "an en quad (U+2000)"},
    {"\xE2\x80\x81", "an em quad (U+2001)"},
    {"\xE2\x80\x82", "an en space (U+2002)"},
    {"\xE2\x80\x83", "an em space (U+2003)"},
    {"\xE2\x80\x84", "a three-per-em space (U+2004)"},
    {"\xE2\x80\x85", "a four-per-em space (U+2005)"},
    {"\xE2\x80\x86", "a six-per-em space (U+2006)"},
    {"\xE2\x80\x87", "a figure space (U+2007)"},
    {"\xE2\x80\x88", "a punctuation space (U+2008)"},
    {"\xE2\x80\x89", "a thin space (U+2009)"},
    {"\xE2\x80\x8A", "a hair space (U+200A)"},
    {"\xE2\x80\x8B", "a zero-width space (U+200B)"},
    {"\xE2\x80\x8E", "a left-to-right mark (U+200E)"},
    {"\xE2\x80\x8F", "a right-to-left mark (U+200F)"},
    {"\xE2\x80\xA8", "a line separator (U+2028)"},
    {"\xE2\x80\xA9", "a paragraph separator (U+2029)"},
    {"\xE2\x80\xAF", "a narrow no-break space (U+202F)"},
    {"\xE2\x81\x9F", "a mathematical space (U+205F)"},
    {"\xE2\x81\xA0", "a word joiner (U+2060)"},
    {"\xE3\x80\x80", "an ideographic space (U+3000)"},
    {"\xEF\xBB\xBF", "a byte order mark (U+FEFF)"},
}};

std::string_view without_comment(std::string_view line) {
  const std::size_t first = line.find_first_not_of(" \t");
  if (first != std::string_view::npos && line[first] == ';') return {};
  return line.substr(0, line.find('#'));
}

// Returns the column of byte `end`, in characters as an editor counts them, from 1.
std::size_t column_at(std::string_view line, std::size_t end) {
  const auto begins_character = [](char byte) {
    return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U;
  };
  return 1
         + static_cast<std::size_t>(std::count_if(
             line.begin(), line.begin() + static_cast<std::ptrdiff_t>(end), begins_character));
}

// Returns the position of `c` in `line`, or the line's length if it is not there.
std::size_t place_of(const character& c, std::string_view line) {
  return std::min(line.find(c.bytes), line.size());
}

}  // namespace

std::optional<std::string> find_invisible(std::string_view text) {
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::size_t length = std::min(text.find('\n'), text.size());
    const std::string_view line = without_comment(text.substr(0, length));
    text.remove_prefix(std::min(length + 1, text.size()));
    const character& first = *std::min_element(
        invisible.begin(), invisible.end(), [&](const character& one, const character& other) {
          return place_of(one, line) < place_of(other, line);
        });
    const std::size_t place = place_of(first, line);
    if (place == line.size()) continue;
    return absl::StrCat(
        "line ", number, ", column ", column_at(line, place), " has ", first.name, ".");
  }
  return std::nullopt;
}

}  // namespace atomix
