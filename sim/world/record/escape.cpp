// SPDX-License-Identifier: Apache-2.0
#include "sim/world/record/escape.hpp"

#include "raft/base/utf8.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <algorithm>
#include <cstddef>
#include <limits>

namespace atomix::sim {
namespace {

constexpr std::string_view replacement = "\xEF\xBF\xBD";

std::string unicode_escape(unsigned c) {
  return absl::StrCat("\\u", absl::Hex(c, absl::kZeroPad4));
}

/// Quotes `text`. `special` returns the escape of an ASCII character, or "" if it needs none.
template <class Special>
std::string quoted(std::string_view text, Special special) {
  std::string out = "\"";
  out.reserve(text.size() + 2);
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t size = utf8_sequence(text, at);
    if (size == 0) {
      out += replacement;
    } else if (const std::string other = size == 1 ? special(text[at]) : ""; !other.empty()) {
      out += other;
    } else {
      out += text.substr(at, size);
    }
    at += std::max<std::size_t>(size, 1);
  }
  return out += '"';
}

std::string plain_escape(char c) {
  const unsigned code = static_cast<unsigned char>(c);
  switch (c) {
    case '"':
      return "\\\"";
    case '\\':
      return "\\\\";
    case '\n':
      return "\\n";
    case '\r':
      return "\\r";
    case '\t':
      return "\\t";
    default:
      return code < 0x20 || code == 0x7F ? unicode_escape(code) : "";
  }
}

bool is_alphanumeric(char c) {
  return absl::ascii_isalnum(static_cast<unsigned char>(c));
}

}  // namespace

std::string json_string(std::string_view text) {
  return quoted(text, [](char c) {
    // `</script>` and `<!--` would end or change the surrounding element.
    const bool markup = c == '<' || c == '>' || c == '&';
    return markup ? unicode_escape(static_cast<unsigned char>(c)) : plain_escape(c);
  });
}

std::string edn_string(std::string_view text) {
  return quoted(text, plain_escape);
}

std::string edn_keyword(std::string_view text) {
  constexpr std::string_view allowed = "*+!-_?.=$";
  std::string out = ":";
  for (const char c : text) {
    const bool fits = is_alphanumeric(c) || allowed.contains(c);
    // Keep a colon between two words, as in `machine:set`.
    const bool divides = c == ':' && is_alphanumeric(out.back());
    out += fits || divides ? c : '-';
  }
  if (out.size() > 1 && out.back() == ':') out.back() = '-';
  // The EDN specification allows none of `:1`, `:-1` and `:.5`, although Clojure reads `:1`.
  const bool starts_well =
      out.size() > 1 && is_alphanumeric(out[1]) && (out[1] < '0' || out[1] > '9');
  if (!starts_well) out.insert(1, "x-");
  return out;
}

std::string edn_integer(std::uint64_t number) {
  const bool wide = number > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
  return std::to_string(number) + (wide ? "N" : "");
}

std::string html_text(std::string_view text) {
  return absl::StrReplaceAll(
      std::string{text}, {{"<", "&lt;"}, {">", "&gt;"}, {"&", "&amp;"}, {"\"", "&quot;"}});
}

std::string one_line(std::string_view text) {
  std::string out{text};
  std::replace_if(
      out.begin(), out.end(), [](char c) { return static_cast<unsigned char>(c) < 0x20; }, ' ');
  return out;
}

std::string hexadecimal(std::uint64_t number) {
  return absl::StrCat(absl::Hex(number, absl::kZeroPad16));
}

std::string shell_word(const std::string& word) {
  const bool is_plain = std::ranges::all_of(
      word, [](char c) { return is_alphanumeric(c) || absl::StrContains("_@%+=:,./-", c); });
  if (is_plain && !word.empty()) return word;
  return absl::StrCat("'", absl::StrReplaceAll(word, {{"'", "'\\''"}}), "'");
}

}  // namespace atomix::sim
