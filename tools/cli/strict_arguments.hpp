// SPDX-License-Identifier: Apache-2.0
/// \file What CLI11 takes too lightly or says in words of its own: numbers, choices, and commands
/// that do not exist.
#pragma once

#include <CLI/CLI.hpp>
#include <absl/strings/str_cat.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::tools {

/// Numbers of `app` and its commands are read as `quantities.hpp` says. CLI11 takes "" for 0, "010"
/// for 8, -1 for the largest number, and the largest one for all above. Call it once, when all
/// options are there.
void read_numbers_strictly(CLI::App& app);
/// The same for one option. An option that gets another `type_name` needs this before.
void read_number_strictly(CLI::Option& option);

/// For `check`: a number of this range, read as strictly.
[[nodiscard]] CLI::Validator in_range(std::uint64_t least, std::uint64_t most);
/// For `check`: one of these words. The description of the option has to name them.
[[nodiscard]] CLI::Validator one_of(std::vector<std::string> words);

/// An option that is one of several words, each with its meaning.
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

/// A sentence about the first word that should be a command and is none, if there is one.
[[nodiscard]] std::optional<std::string> find_unknown_command(
    const CLI::App& app, int argc, const char* const* argv);

/// A duration behind a flag that takes one in other verbs, but none in this one.
struct stray_duration {
  std::string sentence;
  bool has_unit = false;  ///< false: it is 0, which is as likely to be a value
};
[[nodiscard]] std::optional<stray_duration> find_stray_duration(
    const CLI::App& app, int argc, const char* const* argv);

/// For arguments that were refused: how to write a value that begins with a dash, if that may be
/// the reason.
[[nodiscard]] std::optional<std::string> explain_dashes(
    const CLI::App& app, int argc, const char* const* argv);

}  // namespace atomix::tools
