// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/edn.hpp"

#include "sim/checker/formats/edn_words.hpp"
#include "sim/checker/formats/reserve.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include "raft/base/utf8.hpp"

#include <absl/cleanup/cleanup.h>
#include <unicode/utf16.h>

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
    return std::ranges::all_of(items, [&](const value& item) { return is_short(item, parts); });
  };
  if (const auto* text = v.as<std::string>()) return text->size() <= text_max;
  if (const auto* word = v.as<keyword>()) return word->name.size() <= text_max;
  if (const auto* word = v.as<symbol>()) return word->name.size() <= text_max;
  if (const auto* tag = v.as<tagged>()) return tag->tag.size() <= text_max && all_short(tag->items);
  if (const auto* map = v.as<dictionary>()) {
    return std::ranges::all_of(map->entries, [&](const auto& entry) {
      return is_short(entry.first, parts) && is_short(entry.second, parts);
    });
  }
  return v.items() == nullptr || all_short(*v.items());
}

std::string closing_text(char end) {
  return cat("'", std::string(1, end), "'");
}

}  // namespace

edn_reader::edn_reader(std::string_view text, notation n)
    : in_(text, n == notation::json), json_(n == notation::json) {
  constexpr std::size_t worth_it = 4096;
  if (text.size() > worth_it) recent_.resize(1024);
  keywords_.resize(text.size() > worth_it ? 1024 : 1);
}

edn_reader::edn_reader(text_stream& source, notation n) : edn_reader(source.window(), n) {
  source_ = &source;
}

absl::Status edn_reader::discard() {
  in_.skip_space();
  while (in_.peek() == '#' && in_.rest().starts_with("#_")) {
    in_.take(2);
    const result hidden = read();
    if (!hidden.ok()) return hidden.status();
    in_.skip_space();
  }
  return absl::OkStatus();
}

absl::StatusOr<std::optional<value>> edn_reader::next() {
  return next(false);
}

absl::StatusOr<std::optional<value>> edn_reader::next_record() {
  return next(true);
}

// A value that comes near the end of the window may be cut off. It is read again in a longer one.
absl::StatusOr<std::optional<value>> edn_reader::next(bool is_record) {
  constexpr std::size_t look_ahead_max = 16;  // bytes, for an escape
  if (!failed_.ok()) return failed_;
  while (true) {
    const edn_scanner start = in_;
    const char was_inside = inside_;
    is_record_ = is_record;
    auto found = next_in_window();
    if (source_ == nullptr || source_->has_ended() || in_.rest().size() > look_ahead_max) {
      failed_ = found.status();
      return found;
    }
    in_ = start;
    inside_ = was_inside;
    in_.extend(*source_);
  }
}

absl::StatusOr<std::optional<value>> edn_reader::next_in_window() {
  while (true) {
    if (absl::Status s = discard(); !s.ok()) return s;
    if (inside_ == '\0' || in_.peek() != inside_) break;
    in_.take();  // what follows is read as well: several vectors are one history
    inside_ = '\0';
  }
  line_ = in_.line();
  if (in_.at_end() && inside_ != '\0') {
    return in_.error(
        cat("the text ends inside a sequence, ", closing_text(inside_), " is missing."),
        "Was the file cut off while it was written?");
  }
  if (in_.at_end()) return std::optional<value>{};
  result v = read();
  if (!v.ok()) return v.status();
  return std::optional<value>{*std::move(v)};
}

bool edn_reader::enter() {
  if (inside_ != '\0' || !failed_.ok()) return false;
  const edn_scanner start = in_;
  if (!discard().ok() || (in_.peek() != '[' && in_.peek() != '(')) {
    in_ = start;
    return false;
  }
  inside_ = in_.take() == '[' ? ']' : ')';
  return true;
}

edn_reader::result edn_reader::read() {
  ++depth_;
  const absl::Cleanup leave = [this] {
    --depth_;
  };
  if (depth_ > nesting_max) {
    return in_.error(
        cat("values are nested more than ", nesting_max, " deep, which is the limit."),
        "Flatten them.");
  }
  if (absl::Status s = discard(); !s.ok()) return s;
  if (in_.at_end())
    return in_.error("a value is missing at the end of the text.", "Was the file cut off?");
  return read_value();
}

edn_reader::result edn_reader::read_value() {
  const bool is_record = std::exchange(is_record_, false);
  switch (in_.peek()) {
    case '[':
      in_.take();
      return read_sequence(']');
    case '(':
      in_.take();
      return read_sequence(')');
    case '{':
      in_.take();
      return read_map(!is_record);
    case '"':
      in_.take();
      return read_text();
    case '#':
      in_.take();
      is_record_ = is_record && in_.peek() != '{';
      return read_after_hash();
    case '\\':
      in_.take();
      return read_character();
    case '^': {  // metadata says something about the value that follows
      in_.take();
      const result metadata = read();
      return metadata.ok() ? read() : metadata;
    }
    default:
      return read_word();
  }
}

absl::StatusOr<bool> edn_reader::closes(char end) {
  if (absl::Status s = discard(); !s.ok()) return s;
  if (in_.at_end()) {
    return in_.error(
        cat(closing_text(end), " is missing at the end of the text."),
        "Was the file cut off while it was written?");
  }
  if (in_.peek() != end) return false;
  in_.take();
  return true;
}

// Most values are integers and keywords, and `read` would move each of them five times.
template <class Receiver>
bool edn_reader::read_plain(const Receiver& receive) {
  if (depth_ >= nesting_max) return false;
  if (const std::optional<std::int64_t> number = in_.take_digits()) {
    receive(*number);
    return true;
  }
  if (in_.peek() != ':' || json_) return false;
  receive(keyword_of(in_.take_word().substr(1)));
  return true;
}

absl::StatusOr<std::vector<value>> edn_reader::read_until(char end) {
  const std::size_t whole = in_.rest().size();
  std::vector<value> items;
  if (!shares_) items.reserve(in_.peek() == ':' || in_.peek() == '[' ? 4 : 32);
  while (true) {
    reserve_ahead(items, whole - in_.rest().size(), whole);
    if (read_plain([&items](const auto& item) { items.emplace_back(item); })) continue;
    const auto closed = closes(end);
    if (!closed.ok()) return closed.status();
    if (*closed) break;
    result item = read();
    if (!item.ok()) return item.status();
    items.push_back(*std::move(item));
  }
  if (shares_) release_unused(items);
  return items;
}

edn_reader::result edn_reader::read_sequence(char end) {
  auto items = read_until(end);
  if (!items.ok()) return items.status();
  return once(value::of(*std::move(items)));
}

edn_reader::result edn_reader::read_map(bool is_sorted) {
  const std::size_t whole = in_.rest().size();
  std::vector<std::pair<value, value>> entries;
  if (!is_sorted) entries.reserve(8);
  while (true) {
    reserve_ahead(entries, whole - in_.rest().size(), whole);
    in_.skip_space();
    if (!read_plain([&entries](const auto& key) { entries.emplace_back(key, value{}); })) {
      const auto closed = closes('}');
      if (!closed.ok()) return closed.status();
      if (*closed) break;
      result key = read();
      if (!key.ok()) return key;
      const auto* const name = json_ ? std::as_const(*key).as<std::string>() : nullptr;
      entries.emplace_back(name == nullptr ? *std::move(key) : value{keyword_of(*name)}, value{});
    }
    if (read_plain([&entries](const auto& content) { entries.back().second = content; })) continue;
    const auto closed = closes('}');
    if (!closed.ok()) return closed.status();
    if (*closed)
      return in_.error("a map has a key without a value.", "Write one value after each key.");
    result content = read();
    if (!content.ok()) return content;
    entries.back().second = *std::move(content);
  }
  if (!is_sorted) return value{value::data{dictionary{std::move(entries)}}};
  return once(value::map_of(std::move(entries)));
}

edn_reader::result edn_reader::read_text() {
  std::string text;
  while (!in_.at_end()) {
    text += in_.take(std::min(in_.rest().find_first_of("\"\\\n"), in_.rest().size()));
    if (in_.at_end()) break;
    const char c = in_.take();
    if (c == '"') return once(std::move(text));
    if (c == '\n') {
      text += c;
    } else if (absl::Status s = read_escape(text); !s.ok()) {
      return s;
    }
  }
  return in_.error("a text has no end.", "Write \" at its end.");
}

// Reads what follows a backslash.
absl::Status edn_reader::read_escape(std::string& text) {
  if (in_.at_end()) return absl::OkStatus();  // the string is unterminated; the caller reports that
  constexpr std::array<std::pair<char, char>, 5> known{
      {{'n', '\n'}, {'t', '\t'}, {'r', '\r'}, {'b', '\b'}, {'f', '\f'}}};
  const std::string_view octal = in_.rest().substr(0, 3);
  const std::size_t digits = std::min(octal.find_first_not_of("01234567"), octal.size());
  if (digits > 0) {
    in_.take(digits);
    append_utf8(text, code_of(octal.substr(0, digits), 8).value_or(0));
    return absl::OkStatus();
  }
  const char name = in_.take();
  if (name != 'u') {
    const auto found =
        std::ranges::find_if(known, [name](const auto& escape) { return escape.first == name; });
    text += found == known.end() ? name : found->second;
    return absl::OkStatus();
  }
  const auto code = read_code();
  if (!code.ok()) return code.status();
  // A 16-bit character, or a surrogate pair.
  const std::string_view rest = in_.rest();
  const auto low =
      rest.starts_with("\\u") && rest.size() >= 6 ? code_of(rest.substr(2, 4), 16) : std::nullopt;
  if (low && U16_IS_LEAD(*code) && U16_IS_TRAIL(*low)) {
    in_.take(6);
    append_utf8(text, static_cast<std::uint32_t>(U16_GET_SUPPLEMENTARY(*code, *low)));
  } else if (*code >= 0xdc80U && *code <= 0xdcffU) {
    text += static_cast<char>(*code & 0xffU);  // a byte that is not UTF-8
  } else {
    append_utf8(text, *code);
  }
  return absl::OkStatus();
}

absl::StatusOr<std::uint32_t> edn_reader::read_code() {
  const std::string_view digits = in_.rest().substr(0, 4);
  const auto code = digits.size() == 4 ? code_of(digits, 16) : std::nullopt;
  if (!code) {
    return in_.error(
        cat("'\\u", brief_text(digits), "' is no character."),
        "Write four hexadecimal digits: \\u00e9.");
  }
  in_.take(4);
  return *code;
}

edn_reader::result edn_reader::read_after_hash() {
  if (in_.peek() == '#') {  // ##Inf, ##NaN
    in_.take();
    const std::string_view word = in_.take_word();
    if (word != "Inf" && word != "-Inf" && word != "NaN")
      return in_.error("'##' stands before something else.", "Write ##Inf, ##-Inf or ##NaN.");
    return once(value_of_word(word));
  }
  if (in_.peek() == '{') {
    in_.take();
    auto items = read_until('}');
    if (!items.ok()) return items.status();
    return once(value::set_of(*std::move(items)));
  }
  if (in_.peek() == '"') {  // a regular expression
    in_.take();
    return read_text();
  }
  std::string tag{in_.take_word()};
  if (tag.empty())
    return in_.error("'#' stands alone.", "Write a tag, #{...} or #_ before a value.");
  result item = read();
  if (!item.ok()) return item;
  return once(value::data{tagged{std::move(tag), {*std::move(item)}}});
}

edn_reader::result edn_reader::read_character() {
  if (in_.at_end()) return in_.error("'\\' stands alone.", "Write a character behind it.");
  const std::string_view name = in_.rest();
  in_.take();
  return once(value_of_character(name.substr(0, 1 + in_.take_word().size())));
}

edn_reader::result edn_reader::read_word() {
  const std::string_view word = in_.take_word();
  if (word.empty() && in_.at_end())
    return in_.error("a value is missing at the end of the text.", "Was the file cut off?");
  if (word.empty())
    return in_.error(cat(closing_text(in_.peek()), " closes nothing."), "Remove it, or open it.");
  if (json_ && word == "null") return value{};
  return word.front() == ':' ? value{keyword_of(word.substr(1))} : once(value_of_word(word));
}

const value& edn_reader::keyword_of(std::string_view name) {
  value& known = keywords_[std::hash<std::string_view>{}(name) % keywords_.size()];
  if (!known.is_word(name)) known = value::word(std::string{name});
  return known;
}

// Interns `v`: equal values that occur close together share their memory.
value edn_reader::once(value v) {
  int parts = 8;
  if (recent_.empty() || !shares_ || v.is_nil() || v.as<std::int64_t>() != nullptr
      || !is_short(v, parts))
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
