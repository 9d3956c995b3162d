// SPDX-License-Identifier: Apache-2.0
#include "command_line/strict_arguments.hpp"

#include "actors/config/quantities.hpp"
#include "command_line/text_checks.hpp"

#include "raft/base/edit_distance.hpp"

#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <cctype>
#include <string_view>

namespace atomix {
namespace {

// Rewrites the number in the one form that CLI11 reads correctly. Returns an error message, or an
// empty string.
template <class T>
std::string rewrite(const absl::StatusOr<T>& number, std::string& text) {
  if (!number.ok()) return std::string(number.status().message());
  text = absl::StrCat(*number);
  return {};
}

std::string describe_unknown(const std::string& word, const CLI::App& app) {
  std::vector<std::string> known;
  for (const CLI::App* const command : app.get_subcommands({}))
    if (!command->get_group().empty()) known.push_back(command->get_name());
  const auto nearest =
      std::min_element(known.begin(), known.end(), [&](const auto& a, const auto& b) {
        return edit_distance(word, a) < edit_distance(word, b);
      });
  constexpr std::size_t typing_errors_max = 2;
  const std::string hint =
      nearest != known.end() && edit_distance(word, *nearest) <= typing_errors_max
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

// Returns the command of `app` with this name; null if there is none.
const CLI::App* find_command(const CLI::App& app, const std::string& name) {
  const auto commands = app.get_subcommands({});
  const auto found = std::find_if(
      commands.begin(), commands.end(), [&](const CLI::App* c) { return c->get_name() == name; });
  return found == commands.end() ? nullptr : *found;
}

using word_iterator = std::vector<std::string>::const_iterator;

// Returns the command that the first words name, and advances `word` past them.
const CLI::App& find_verb(const CLI::App& app, word_iterator& word, word_iterator end) {
  const CLI::App* const next = word == end ? nullptr : find_command(app, *word);
  return next == nullptr ? app : find_verb(*next, ++word, end);
}

bool takes_duration_somewhere(const CLI::App& app, const std::string& flag) {
  const CLI::Option* const option = app.get_option_no_throw(flag);
  if (option != nullptr && option->get_type_name() == "DURATION") return true;
  return std::ranges::any_of(app.get_subcommands({}), [&flag](const CLI::App* command) {
    return takes_duration_somewhere(*command, flag);
  });
}

// A negative number is a value.
bool looks_like_option(const std::string& word) {
  return word.size() > 1 && word.front() == '-'
         && std::isdigit(static_cast<unsigned char>(word[1])) == 0;
}

// Whether `word` is an option of `verb` whose value is the next word.
bool has_value_behind(const CLI::App& verb, const std::string& word) {
  const CLI::Option* const option = verb.get_option_no_throw(word);
  return option != nullptr && option->get_items_expected_min() > 0;
}

word_iterator find_unknown_option(const CLI::App& command, word_iterator word, word_iterator end) {
  for (; word != end; ++word) {
    if (!looks_like_option(*word)) continue;
    if (command.get_option_no_throw(word->substr(0, word->find('='))) == nullptr) return word;
    if (has_value_behind(command, *word) && word + 1 != end) ++word;
  }
  return end;
}

}  // namespace

void read_number_strictly(CLI::Option& option) {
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

void read_numbers_strictly(CLI::App& app) {
  for (CLI::Option* const option : app.get_options())
    read_number_strictly(*option);
  for (CLI::App* const command : app.get_subcommands({}))
    read_numbers_strictly(*command);
}

CLI::Validator in_range(std::uint64_t least, std::uint64_t most) {
  const auto complaint = [check = must_be::number(least, most)](std::string& text) {
    const std::string wrong = check(text);
    return wrong.empty() ? rewrite(parse_count(text), text) : wrong;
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
    // An option such as --help takes precedence.
    if (word.starts_with('-')) return std::nullopt;
    const CLI::App* const next = find_command(*present, word);
    if (next == nullptr) return describe_unknown(word, *present);
    present = next;
  }
  return std::nullopt;
}

std::optional<stray_duration> find_stray_duration(
    const CLI::App& app, int argc, const char* const* argv) {
  const std::vector<std::string> words{argv + 1, argv + argc};
  auto word = words.begin();
  const CLI::App& verb = find_verb(app, word, words.end());
  for (const auto end = std::find(word, words.end(), "--"); word != end; ++word) {
    const auto equals = word->find('=');
    const std::string flag = word->substr(0, equals);
    const CLI::Option* const option =
        flag.starts_with('-') ? verb.get_option_no_throw(flag) : nullptr;
    const bool is_attached = equals != std::string::npos;
    if (option == nullptr || (!is_attached && word + 1 == end)) continue;
    if (option->get_items_expected_min() > 0) {
      if (!is_attached) ++word;
      continue;
    }
    const std::string value = is_attached ? word->substr(equals + 1) : word[1];
    if (!parse_duration(value).ok() || !takes_duration_somewhere(app, flag)) continue;
    const bool has_unit = !std::isdigit(static_cast<unsigned char>(value.back()));
    if (is_attached && !has_unit) continue;  // `--wait=0` turns the flag off
    return stray_duration{
        absl::StrFormat(
            "%s of `%s` takes no duration. If '%s' is a value, write it before %s, or behind --.",
            flag,
            full_name(verb),
            value,
            flag),
        has_unit};
  }
  return std::nullopt;
}

std::optional<command_start> find_command_start(
    const CLI::App& app, int argc, const char* const* argv) {
  const std::vector<std::string> words{argv + 1, argv + argc};
  auto word = words.begin();
  const CLI::App& verb = find_verb(app, word, words.end());
  if (verb.get_option_no_throw("COMMAND") == nullptr) return std::nullopt;
  // COMMAND is the last positional argument, and each of the others takes one word.
  std::size_t positionals =
      verb.get_options([](const CLI::Option* option) { return option->get_positional(); }).size();
  bool follows_dashes = false;
  for (; word != words.end(); ++word) {
    if (follows_dashes || !looks_like_option(*word)) {
      if (--positionals == 0) return command_start{word - words.begin() + 1, follows_dashes};
    } else if (*word == "--") {
      follows_dashes = true;
    } else if (has_value_behind(verb, *word) && word + 1 != words.end()) {
      ++word;
    }
  }
  return std::nullopt;
}

std::optional<std::string> explain_dashes(const CLI::App& app, int argc, const char* const* argv) {
  const std::vector<std::string> words{argv + 1, argv + argc};
  auto word = words.begin();
  const CLI::App* const command = &find_verb(app, word, words.end());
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
  const auto is_option = [command](const std::string& text) {
    return text.starts_with('-')
           && command->get_option_no_throw(text.substr(0, text.find('='))) != nullptr;
  };
  if (std::none_of(dashes + 1, words.end(), is_option)) return std::nullopt;
  return absl::StrCat(
      "All arguments behind -- are values: write options of `", name, "` before it.");
}

}  // namespace atomix
