// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/strict_arguments.hpp"

#include "actors/config/quantities.hpp"

#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <cctype>
#include <numeric>
#include <string_view>

namespace atomix::tools {
namespace {

// Writes the number again in the one way that CLI11 reads rightly. Returns a complaint, or nothing.
template <class T>
std::string rewrite(const absl::StatusOr<T>& number, std::string& text) {
  if (!number.ok()) return std::string(number.status().message());
  text = absl::StrCat(*number);
  return {};
}

void read_strictly(CLI::Option& option) {
  const std::string type = option.get_type_name();
  if (type == "INT") {
    option.transform(
        CLI::Validator([](std::string& text) { return rewrite(parse_integer(text), text); }, ""));
  } else if (type == "UINT") {
    option.transform(
        CLI::Validator([](std::string& text) { return rewrite(parse_count(text), text); }, ""));
  } else {
    return;
  }
  if (!option.get_positional()) option.type_name("NUMBER");
}

std::size_t distance(std::string_view one, std::string_view other) {
  std::vector<std::size_t> row(other.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 0; i < one.size(); ++i) {
    std::size_t diagonal = std::exchange(row[0], i + 1);
    for (std::size_t j = 0; j < other.size(); ++j) {
      const std::size_t replaced = diagonal + (one[i] == other[j] ? 0 : 1);
      diagonal = row[j + 1];
      row[j + 1] = std::min({replaced, row[j] + 1, row[j + 1] + 1});
    }
  }
  return row.back();
}

std::string describe_unknown(const std::string& word, const CLI::App& app) {
  std::vector<std::string> known;
  for (const CLI::App* const command : app.get_subcommands({}))
    if (!command->get_group().empty()) known.push_back(command->get_name());
  const auto nearest =
      std::min_element(known.begin(), known.end(), [&](const auto& a, const auto& b) {
        return distance(word, a) < distance(word, b);
      });
  constexpr std::size_t typing_errors_max = 2;
  const std::string hint = nearest != known.end() && distance(word, *nearest) <= typing_errors_max
                               ? absl::StrCat(" Did you mean '", *nearest, "'?")
                               : "";
  const std::string where =
      app.get_parent() == nullptr ? "atomix" : absl::StrCat("atomix ", app.get_name());
  return absl::StrFormat(
      "'%s' is no command of `%s`.%s There are: %s.",
      word,
      where,
      hint,
      absl::StrJoin(known, ", "));
}

std::string full_name(const CLI::App& command) {
  if (command.get_parent() == nullptr) return "atomix";
  return absl::StrCat(full_name(*command.get_parent()), " ", command.get_name());
}

// Null if `app` has no command of this name.
const CLI::App* find_command(const CLI::App& app, const std::string& name) {
  const auto commands = app.get_subcommands({});
  const auto found = std::find_if(
      commands.begin(), commands.end(), [&](const CLI::App* c) { return c->get_name() == name; });
  return found == commands.end() ? nullptr : *found;
}

using word_iterator = std::vector<std::string>::const_iterator;

word_iterator find_unknown_option(const CLI::App& command, word_iterator word, word_iterator end) {
  for (; word != end; ++word) {
    const bool is_number = word->size() > 1 && std::isdigit(static_cast<unsigned char>((*word)[1]));
    if (!word->starts_with('-') || *word == "-" || is_number) continue;
    const auto equals = word->find('=');
    const CLI::Option* const option = command.get_option_no_throw(word->substr(0, equals));
    if (option == nullptr) return word;
    const bool has_value_behind = option->get_items_expected_min() > 0 && equals == word->npos;
    if (has_value_behind && word + 1 != end) ++word;
  }
  return end;
}

}  // namespace

void read_numbers_strictly(CLI::App& app) {
  for (CLI::Option* const option : app.get_options())
    read_strictly(*option);
  for (CLI::App* const command : app.get_subcommands({}))
    read_numbers_strictly(*command);
}

CLI::Validator in_range(std::uint64_t least, std::uint64_t most) {
  const auto complaint = [least, most](std::string& text) {
    const auto number = parse_count(text);
    if (number.ok() && *number >= least && *number <= most) return rewrite(number, text);
    return absl::StrCat("'", text, "' is not a whole number from ", least, " to ", most, ".");
  };
  return CLI::Validator(complaint, "");
}

CLI::Validator one_of(std::vector<std::string> words) {
  const auto complaint = [words = std::move(words)](const std::string& text) {
    if (std::find(words.begin(), words.end(), text) != words.end()) return std::string{};
    return absl::StrCat("'", text, "' is none of the choices: ", absl::StrJoin(words, ", "), ".");
  };
  return CLI::Validator(complaint, "");
}

std::optional<std::string> find_unknown_command(
    const CLI::App& app, int argc, const char* const* argv) {
  const CLI::App* present = &app;
  for (int i = 1; i < argc && !present->get_subcommands({}).empty(); ++i) {
    const std::string word = argv[i];
    // An option such as --help comes first.
    if (word.starts_with('-')) return std::nullopt;
    const CLI::App* const next = find_command(*present, word);
    if (next == nullptr) return describe_unknown(word, *present);
    present = next;
  }
  return std::nullopt;
}

std::optional<std::string> explain_dashes(const CLI::App& app, int argc, const char* const* argv) {
  const CLI::App* command = &app;
  const std::vector<std::string> words{argv + 1, argv + argc};
  auto word = words.begin();
  for (; word != words.end(); ++word) {
    const CLI::App* const next = find_command(*command, *word);
    if (next == nullptr) break;
    command = next;
  }
  const auto is_value = [](const CLI::Option* option) {
    return option->get_positional();
  };
  if (command->get_options(is_value).empty()) return std::nullopt;
  const auto dashes = std::find(word, words.end(), "--");
  const auto unknown = find_unknown_option(*command, word, dashes);
  const std::string name = full_name(*command);
  if (unknown != dashes && dashes == words.end()) {
    return absl::StrCat(
        "If '", *unknown, "' is a value, write -- before all values: ", name, " [OPTIONS] -- ...");
  }
  if (unknown != dashes || dashes == words.end()) return std::nullopt;
  return absl::StrCat(
      "All arguments behind -- are values: write options of `", name, "` before it.");
}

}  // namespace atomix::tools
