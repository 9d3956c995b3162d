// SPDX-License-Identifier: Apache-2.0
#include "actors/config/config_file.hpp"

#include "actors/base/toml_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <absl/strings/strip.h>

#include <algorithm>
#include <optional>
#include <sstream>

namespace atomix {
namespace {

using config_entries = std::vector<config_entry>;

absl::Status error_in_line(std::size_t line, absl::string_view what) {
  return absl::InvalidArgumentError(absl::StrCat("line ", line, " ", what));
}

absl::string_view trimmed(absl::string_view text) {
  return absl::StripAsciiWhitespace(text);
}

bool begins_with_quote(absl::string_view text) {
  return absl::StartsWith(text, "\"") || absl::StartsWith(text, "'");
}

// A semicolon inside a word is a part of it.
absl::string_view before_comment(absl::string_view text) {
  std::size_t end = text.find(';');
  while (end != absl::string_view::npos && end != 0 && text[end - 1] != ' '
         && text[end - 1] != '\t')
    end = text.find(';', end + 1);
  return trimmed(text.substr(0, std::min(end, text.find('#'))));
}

// Returns the value without quotes and comment, or nothing if a quote is not closed, or text
// follows it.
std::optional<std::string> ini_scalar(absl::string_view text) {
  if (!begins_with_quote(text)) return std::string{before_comment(text)};
  const std::size_t end = text.find(text.front(), 1);
  if (end == absl::string_view::npos) return std::nullopt;
  const absl::string_view rest = trimmed(text.substr(end + 1));
  if (!rest.empty() && rest.front() != '#' && rest.front() != ';') return std::nullopt;
  return std::string{text.substr(1, end - 1)};
}

absl::StatusOr<config_entry> read_ini_line(absl::string_view text, std::size_t line) {
  const std::size_t end = std::min(text.find_first_of("=#;"), text.size());
  config_entry entry{std::string{trimmed(text.substr(0, end))}, "true", false, line};
  if (end == text.size() || text[end] != '=') return entry;
  const absl::string_view rest = trimmed(text.substr(end + 1));
  const auto value = ini_scalar(rest);
  if (!value) return error_in_line(line, "has a quote that is not closed, or text after it.");
  entry.value = *value;
  const absl::string_view whole = trimmed(rest.substr(0, rest.find('#')));
  if (!begins_with_quote(rest) && whole != *value) entry.with_comment = std::string{whole};
  entry.is_unclear = !begins_with_quote(rest)
                     && (absl::StartsWith(rest.substr(value->size()), "#")
                         || absl::StrContains(*value, "; ") || absl::StrContains(*value, " //"));
  // A value such as "[::1]:7001" is an address, not a list.
  if (!absl::StartsWith(rest, "[") || (absl::StrContains(rest, "]:") && !value->ends_with(']')))
    return entry;
  if (!value->ends_with(']')) {
    return error_in_line(
        line,
        "has an array that is not closed. One of several lines needs TOML in the whole file: "
        "values in quotes, and comments after #.");
  }
  std::vector<std::string> elements;
  const std::string inner = value->substr(1, value->size() - 2);
  for (const absl::string_view each : absl::StrSplit(inner, ',', absl::SkipWhitespace{}))
    elements.push_back(ini_scalar(trimmed(each)).value_or(std::string{each}));
  entry.value = absl::StrJoin(elements, ",");
  entry.is_array = elements.size() > 1;
  return entry;
}

// Numbers and dates are taken as they are written: in `id = 0x10` the value is a name.
absl::StatusOr<config_entry> read_toml_entry(
    const toml::key& key, const toml::node& value, absl::string_view text, std::size_t line) {
  config_entry entry{std::string{key.str()}, {}, false, line};
  if (const auto* const list = value.as_array()) {
    std::vector<std::string> elements;
    for (const toml::node& each : *list) {
      if (!each.is_string())
        return error_in_line(line, "has an array of other things than strings.");
      elements.push_back(each.as_string()->get());
    }
    entry.value = absl::StrJoin(elements, ",");
    entry.is_array = elements.size() > 1;
    return entry;
  }
  if (value.is_string()) {
    entry.value = value.as_string()->get();
    return entry;
  }
  if (value.is_table()) return error_in_line(line, "has a table, which no option takes.");
  return read_ini_line(text, line);
}

// `lines` are those of the file; `text` begins in line `first`. Returns nothing if `text` is not
// TOML.
std::optional<absl::StatusOr<config_entries>> read_toml(
    const std::string& text, const std::vector<std::string>& lines, std::size_t first) {
  toml::table table;
  try {
    table = parse_toml(text);
  } catch (const toml::parse_error&) {
    return std::nullopt;
  }
  config_entries entries;
  for (const auto& [key, value] : table) {
    const std::size_t line = std::min(first + key.source().begin.line - 1, lines.size());
    auto entry = read_toml_entry(key, value, lines[line - 1], line);
    if (!entry.ok()) return entry.status();
    entries.push_back(*std::move(entry));
  }
  std::ranges::sort(entries, {}, &config_entry::line);
  return entries;
}

absl::StatusOr<config_entries> read_line_by_line(const std::vector<std::string>& lines) {
  config_entries entries;
  for (std::size_t line = 1; line <= lines.size(); ++line) {
    const absl::string_view text = trimmed(lines[line - 1]);
    if (text.empty() || text.front() == '#' || text.front() == ';') continue;
    if (const auto as_toml = read_toml(std::string{text}, lines, line)) {
      if (!as_toml->ok()) return as_toml->status();
      entries.insert(entries.end(), (*as_toml)->begin(), (*as_toml)->end());
      continue;
    }
    auto entry = read_ini_line(text, line);
    if (!entry.ok()) return entry.status();
    entries.push_back(*std::move(entry));
  }
  return entries;
}

// Empties the lines that begin a section. Returns the section prefix for each line's key.
std::vector<std::string> take_sections(std::vector<std::string>& lines) {
  constexpr std::size_t name_bytes_max = 100;  // each line gets a copy, which only errors show
  std::vector<std::string> prefixes;
  std::string prefix;
  for (std::string& line : lines) {
    absl::string_view name = trimmed(line);
    if (absl::ConsumePrefix(&name, "[")) {
      name = trimmed(name.substr(0, name.find(']'))).substr(0, name_bytes_max);
      prefix = absl::EqualsIgnoreCase(name, "default") ? "" : absl::StrCat(name, ".");
      line.clear();
    }
    prefixes.push_back(prefix);
  }
  return prefixes;
}

}  // namespace

absl::StatusOr<std::vector<config_entry>> read_config_entries(const std::string& text) {
  std::vector<std::string> lines = absl::StrSplit(text, '\n');
  const std::vector<std::string> prefixes = take_sections(lines);
  auto as_toml = read_toml(absl::StrJoin(lines, "\n"), lines, 1);
  auto entries = as_toml ? *std::move(as_toml) : read_line_by_line(lines);
  if (!entries.ok()) return entries;
  for (config_entry& entry : *entries)
    entry.key.insert(0, prefixes[entry.line - 1]);
  return entries;
}

std::string toml_string(const std::string& value) {
  std::ostringstream out;
  out << toml::toml_formatter{toml::value{value}, toml::format_flags::allow_unicode_strings};
  return out.str();
}

}  // namespace atomix
