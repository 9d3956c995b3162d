// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/edn.hpp"

#include "sim/checker/formats/edn_words.hpp"
#include "sim/checker/formats/reserve.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/history/utf8.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace atomix::checker {
namespace {

// Whether `v` is small, so that it is likely to recur and cheap to compare. Subtracts the number of
// its parts from `parts`.
bool is_short(const value& v, int& parts) {
  constexpr std::size_t text_max = 64;
  if (--parts < 0) return false;
  const auto all_short = [&parts](const std::vector<value>& items) {
    return std::all_of(
        items.begin(), items.end(), [&](const value& item) { return is_short(item, parts); });
  };
  if (const auto* text = v.as<std::string>()) return text->size() <= text_max;
  if (const auto* word = v.as<keyword>()) return word->name.size() <= text_max;
  if (const auto* word = v.as<symbol>()) return word->name.size() <= text_max;
  if (const auto* tag = v.as<tagged>()) return tag->tag.size() <= text_max && all_short(tag->items);
  if (const auto* map = v.as<dictionary>()) {
    return std::all_of(map->entries.begin(), map->entries.end(), [&](const auto& entry) {
      return is_short(entry.first, parts) && is_short(entry.second, parts);
    });
  }
  return v.items() == nullptr || all_short(*v.items());
}

std::string closing_text(char end) {
  return cat("'", std::string(1, end), "'");
}

class one_deeper {
 public:
  explicit one_deeper(unsigned& depth) : depth_(depth) { ++depth_; }
  one_deeper(const one_deeper&) = delete;
  one_deeper& operator=(const one_deeper&) = delete;
  ~one_deeper() { --depth_; }

 private:
  unsigned& depth_;
};

}  // namespace

edn_reader::edn_reader(std::string_view text, notation n)
    : text_(text), json_(n == notation::json) {
  constexpr std::size_t worth_it = 4096;
  if (text.size() > worth_it) recent_.resize(1024);
}

absl::Status edn_reader::error(std::string_view cause, std::string_view remedy) const {
  const std::string_view before = text_.substr(0, at_);
  const std::size_t line_begin = before.rfind('\n') + 1;  // 0 if there is none
  const std::size_t column = count_characters(before.substr(line_begin)) + 1;
  return absl::InvalidArgumentError(
      cat("line ", present_line_, ", column ", column, ": ", cause, " ", remedy));
}

bool edn_reader::is_space(char c) const {
  return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == ',' || c == '\f' || c == '\v'
         || (json_ && c == ':');
}

bool edn_reader::ends_word(char c) const {
  return is_space(c) || at_end() || std::string_view{"()[]{}\";"}.find(c) != std::string_view::npos;
}

char edn_reader::take() {
  const char c = text_[at_++];
  if (c == '\n') ++present_line_;
  return c;
}

void edn_reader::skip_space() {
  while (!at_end()) {
    if (is_space(peek())) {
      take();
    } else if (peek() == ';') {
      while (!at_end() && peek() != '\n')
        take();
    } else {
      return;
    }
  }
}

absl::Status edn_reader::discard() {
  skip_space();
  while (text_.substr(at_, 2) == "#_") {
    at_ += 2;
    const result hidden = read();
    if (!hidden.ok()) return hidden.status();
    skip_space();
  }
  return absl::OkStatus();
}

absl::StatusOr<std::optional<value>> edn_reader::next() {
  while (failed_.ok()) {
    failed_ = discard();
    if (inside_ == '\0' || peek() != inside_) break;
    take();  // what follows is read as well: several vectors are one history
    inside_ = '\0';
  }
  if (!failed_.ok()) return failed_;
  line_ = present_line_;
  if (at_end() && inside_ != '\0') {
    return error(
        cat("the text ends inside a sequence, ", closing_text(inside_), " is missing."),
        "Was the file cut off while it was written?");
  }
  if (at_end()) return std::optional<value>{};
  result v = read();
  failed_ = v.status();
  if (!v.ok()) return failed_;
  return std::optional<value>{*std::move(v)};
}

bool edn_reader::enter() {
  if (inside_ != '\0' || !failed_.ok()) return false;
  failed_ = discard();
  if (!failed_.ok() || (peek() != '[' && peek() != '(')) return false;
  inside_ = take() == '[' ? ']' : ')';
  return true;
}

edn_reader::result edn_reader::read() {
  const one_deeper here{depth_};
  if (depth_ > nesting_max) {
    return error(
        cat("values are nested more than ", nesting_max, " deep, which is the limit."),
        "Flatten them.");
  }
  if (absl::Status s = discard(); !s.ok()) return s;
  if (at_end()) return error("a value is missing at the end of the text.", "Was the file cut off?");
  return read_value();
}

edn_reader::result edn_reader::read_value() {
  switch (peek()) {
    case '[':
      take();
      return read_sequence(']');
    case '(':
      take();
      return read_sequence(')');
    case '{':
      take();
      return read_map();
    case '"':
      take();
      return read_text();
    case '#':
      take();
      return read_after_hash();
    case '\\':
      take();
      return read_character();
    case '^': {  // metadata says something about the value that follows
      take();
      const result metadata = read();
      return metadata.ok() ? read() : metadata;
    }
    default:
      return read_word();
  }
}

absl::StatusOr<bool> edn_reader::closes(char end) {
  if (absl::Status s = discard(); !s.ok()) return s;
  if (at_end()) {
    return error(
        cat(closing_text(end), " is missing at the end of the text."),
        "Was the file cut off while it was written?");
  }
  if (peek() != end) return false;
  take();
  return true;
}

absl::StatusOr<std::vector<value>> edn_reader::read_until(char end) {
  const std::size_t start = at_;
  std::vector<value> items;
  while (true) {
    const auto closed = closes(end);
    if (!closed.ok()) return closed.status();
    if (*closed) break;
    result item = read();
    if (!item.ok()) return item.status();
    reserve_ahead(items, at_ - start, text_.size() - start);
    items.push_back(*std::move(item));
  }
  release_unused(items);
  return items;
}

edn_reader::result edn_reader::read_sequence(char end) {
  auto items = read_until(end);
  if (!items.ok()) return items.status();
  return once(value::of(*std::move(items)));
}

edn_reader::result edn_reader::read_map() {
  const std::size_t start = at_;
  std::vector<std::pair<value, value>> entries;
  while (true) {
    auto closed = closes('}');
    if (!closed.ok()) return closed.status();
    if (*closed) break;
    result key = read();
    if (!key.ok()) return key;
    closed = closes('}');
    if (!closed.ok()) return closed.status();
    if (*closed)
      return error("a map has a key without a value.", "Write one value after each key.");
    result content = read();
    if (!content.ok()) return content;
    if (const auto* name = std::as_const(*key).as<std::string>(); json_ && name != nullptr)
      key = once(value::word(*name));
    reserve_ahead(entries, at_ - start, text_.size() - start);
    entries.emplace_back(*std::move(key), *std::move(content));
  }
  return once(value::map_of(std::move(entries)));
}

edn_reader::result edn_reader::read_text() {
  std::string text;
  while (!at_end()) {
    const std::size_t plain = std::min(text_.find_first_of("\"\\\n", at_), text_.size());
    text += text_.substr(at_, plain - at_);
    at_ = plain;
    if (at_end()) break;
    const char c = take();
    if (c == '"') return once(std::move(text));
    if (c == '\n') {
      text += c;
    } else if (absl::Status s = read_escape(text); !s.ok()) {
      return s;
    }
  }
  return error("a text has no end.", "Write \" at its end.");
}

// Reads what follows a backslash.
absl::Status edn_reader::read_escape(std::string& text) {
  if (at_end()) return absl::OkStatus();  // the string is unterminated; the caller reports that
  constexpr std::array<std::pair<char, char>, 5> known{
      {{'n', '\n'}, {'t', '\t'}, {'r', '\r'}, {'b', '\b'}, {'f', '\f'}}};
  const std::string_view octal = text_.substr(at_, 3);
  const std::size_t digits = std::min(octal.find_first_not_of("01234567"), octal.size());
  if (digits > 0) {
    at_ += digits;
    append_utf8(text, code_of(octal.substr(0, digits), 8).value_or(0));
    return absl::OkStatus();
  }
  const char name = take();
  if (name != 'u') {
    const auto found = std::find_if(
        known.begin(), known.end(), [name](const auto& escape) { return escape.first == name; });
    text += found == known.end() ? name : found->second;
    return absl::OkStatus();
  }
  const auto code = read_code();
  if (!code.ok()) return code.status();
  // A 16-bit character, or a surrogate pair.
  const std::string_view rest = text_.substr(at_);
  const auto low =
      rest.starts_with("\\u") && rest.size() >= 6 ? code_of(rest.substr(2, 4), 16) : std::nullopt;
  const auto both = low ? joined(*code, *low) : std::nullopt;
  if (both) at_ += 6;
  if (*code >= 0xdc80U && *code <= 0xdcffU) {
    text += static_cast<char>(*code & 0xffU);  // a byte that is not UTF-8
  } else {
    append_utf8(text, both.value_or(*code));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::uint32_t> edn_reader::read_code() {
  const std::string_view digits = text_.substr(at_, 4);
  const auto code = digits.size() == 4 ? code_of(digits, 16) : std::nullopt;
  if (!code) {
    return error(
        cat("'\\u", brief_text(digits), "' is no character."),
        "Write four hexadecimal digits: \\u00e9.");
  }
  at_ += 4;
  return *code;
}

edn_reader::result edn_reader::read_after_hash() {
  if (peek() == '#') {  // ##Inf, ##NaN
    take();
    const std::string_view word = take_word();
    if (word != "Inf" && word != "-Inf" && word != "NaN")
      return error("'##' stands before something else.", "Write ##Inf, ##-Inf or ##NaN.");
    return once(value_of_word(word));
  }
  if (peek() == '{') {
    take();
    auto items = read_until('}');
    if (!items.ok()) return items.status();
    return once(value::set_of(*std::move(items)));
  }
  if (peek() == '"') {  // a regular expression
    take();
    return read_text();
  }
  std::string tag{take_word()};
  if (tag.empty()) return error("'#' stands alone.", "Write a tag, #{...} or #_ before a value.");
  result item = read();
  if (!item.ok()) return item;
  return once(value::data{tagged{std::move(tag), {*std::move(item)}}});
}

edn_reader::result edn_reader::read_character() {
  if (at_end()) return error("'\\' stands alone.", "Write a character behind it.");
  const std::size_t start = at_;
  take();
  static_cast<void>(take_word());
  return once(value_of_character(text_.substr(start, at_ - start)));
}

std::string_view edn_reader::take_word() {
  const std::size_t start = at_;
  while (!ends_word(peek()))
    take();
  return text_.substr(start, at_ - start);
}

edn_reader::result edn_reader::read_word() {
  const std::string_view word = take_word();
  if (word.empty() && at_end())
    return error("a value is missing at the end of the text.", "Was the file cut off?");
  if (word.empty())
    return error(cat(closing_text(peek()), " closes nothing."), "Remove it, or open it.");
  if (json_ && word == "null") return value{};
  return once(value_of_word(word));
}

// Interns `v`: equal values that occur close together share their memory.
value edn_reader::once(value v) {
  int parts = 8;
  if (recent_.empty() || v.is_nil() || v.as<std::int64_t>() != nullptr || !is_short(v, parts))
    return v;
  value& known = recent_[hash_of(v) % recent_.size()];
  if (known != v) known = std::move(v);
  return known;
}

absl::StatusOr<value> parse_value(std::string_view text) {
  edn_reader reader{text};
  auto first = reader.next();
  if (!first.ok()) return first.status();
  if (!first->has_value())
    return absl::InvalidArgumentError("a value is missing, write one such as nil, 0 or \"text\"");
  const auto second = reader.next();
  if (!second.ok()) return second.status();
  if (second->has_value())
    return absl::InvalidArgumentError("more than one value, put [ ] around them");
  return **std::move(first);
}

}  // namespace atomix::checker
