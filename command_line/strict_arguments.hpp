// SPDX-License-Identifier: Apache-2.0
/// \file Stricter parsing and clearer errors than CLI11 has, for numbers, choices and unknown
/// commands.
#pragma once

#include <CLI/CLI.hpp>
#include <absl/strings/str_cat.h>

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix {

/// Makes `app` and its commands parse numbers as `quantities.hpp` says. CLI11 itself reads "" as 0,
/// "010" as 8, and both -1 and any overflow as the largest number. Call it once, after all options
/// are added.
void read_numbers_strictly(CLI::App& app);
/// Does the same for one option. Call it before changing the option's `type_name`.
void read_number_strictly(CLI::Option& option);

/// Returns a validator for `check` that accepts a strictly parsed number in this range.
[[nodiscard]] CLI::Validator in_range(std::uint64_t least, std::uint64_t most);
/// Returns a validator for `check` that accepts one of `words`. The option's description must list
/// them.
[[nodiscard]] CLI::Validator one_of(std::vector<std::string> words);

/// Adds an option that takes one of several words, each of which maps to a value.
template <class T>
CLI::Option* add_choice(
    CLI::App& app,
    const std::string& flag,
    T& into,
    const std::vector<std::pair<std::string, T>>& choices,
    const std::string& description) {
  std::vector<std::string> words;
  std::string present;
  for (const auto& [word, meaning] : choices) {
    words.push_back(word);
    if (meaning == into) present = word;
  }
  const auto choose = [&into, choices](const std::string& text) {
    for (const auto& [word, meaning] : choices)
      if (word == text) into = meaning;
  };
  return app.add_option_function<std::string>(flag, choose, description)
      ->default_str(present)
      ->check(one_of(std::move(words)));
}

/// Returns an error message about the first word that stands where a command is expected, but is no
/// command.
[[nodiscard]] std::optional<std::string> find_unknown_command(
    const CLI::App& app, int argc, const char* const* argv);

/// A duration that follows a flag which takes one in other verbs, but not in this one.
struct stray_duration {
  std::string sentence;
  bool has_unit = false;  ///< false: the text is 0, which may just as well be a value
};
[[nodiscard]] std::optional<stray_duration> find_stray_duration(
    const CLI::App& app, int argc, const char* const* argv);

/// The first word of the command that `lock run` or a similar verb starts.
struct command_start {
  std::ptrdiff_t index = 0;  ///< in `argv`
  bool follows_dashes = false;
};
/// Returns nothing if the verb runs no command, or if none is given.
[[nodiscard]] std::optional<command_start> find_command_start(
    const CLI::App& app, int argc, const char* const* argv);

/// For refused arguments: returns a hint on how to write a value that begins with a dash, if such a
/// value may be the cause.
[[nodiscard]] std::optional<std::string> explain_dashes(
    const CLI::App& app, int argc, const char* const* argv);

}  // namespace atomix
