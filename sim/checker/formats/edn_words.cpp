// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/edn_words.hpp"

#include "raft/base/utf8.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>
#include <system_error>
#include <utility>

namespace atomix::checker {
namespace {

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
bool are_digits(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), is_digit);
}

template <class T, class... Format>
std::optional<T> parse_number(std::string_view text, Format... format) {
  T n{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), n, format...);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return n;
}

value symbol_of(std::string_view word) {
  return value::data{symbol{std::string{word}}};
}

// Adding 0.0 turns -0.0 into 0.0, because equal values must be identical.
value real_of(double d) {
  return value::data{d + 0.0};
}

// Requires: `word` begins with a digit, or a sign and a digit.
value number_of_word(std::string_view word) {
  if (const auto n = parse_number<std::int64_t>(word)) return *n;
  std::string_view digits = word;
  if (digits.starts_with('+')) digits.remove_prefix(1);
  if (digits.ends_with('N') || digits.ends_with('M')) digits.remove_suffix(1);
  if (const auto n = parse_number<std::int64_t>(digits)) return *n;
  const std::string_view without_sign = digits.substr(digits.starts_with('-') ? 1 : 0);
  // An integer that is too large becomes a symbol: as a double it would equal its neighbours.
  if (are_digits(without_sign)) return symbol_of(digits);
  const std::size_t slash = std::min(digits.find('/'), digits.size());
  const auto above = parse_number<double>(digits.substr(0, slash));
  if (slash == digits.size()) return above ? real_of(*above) : symbol_of(word);
  const std::string_view divisor = digits.substr(slash + 1);
  const auto below = are_digits(divisor) ? parse_number<double>(divisor) : std::nullopt;
  return above && below && *below != 0 ? real_of(*above / *below) : symbol_of(word);
}

}  // namespace

value value_of_word(std::string_view word) {
  if (is_digit(word.front())) return number_of_word(word);
  if (word == "nil") return {};
  if (word == "true") return true;
  if (word == "false") return false;
  if (word.front() == ':') return value::word(std::string{word.substr(1)});
  const bool sign = word.size() > 1 && (word.front() == '-' || word.front() == '+');
  return is_digit(word[sign ? 1 : 0]) ? number_of_word(word) : symbol_of(word);
}

value value_of_character(std::string_view name) {
  constexpr std::array<std::pair<std::string_view, const char*>, 6> known{
      {{"newline", "\n"},
       {"space", " "},
       {"tab", "\t"},
       {"return", "\r"},
       {"backspace", "\b"},
       {"formfeed", "\f"}}};
  for (const auto& [word, character] : known)
    if (word == name) return character;
  const bool is_code = name.size() == 5 && name.front() == 'u';
  const auto code = is_code ? code_of(name.substr(1), 16) : std::nullopt;
  if (!code) return std::string{name};
  std::string character;
  append_utf8(character, *code);
  return character;
}

std::optional<std::uint32_t> code_of(std::string_view digits, int base) {
  return parse_number<std::uint32_t>(digits, base);
}

}  // namespace atomix::checker
