// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/kept_arguments.hpp"

#include "command_line/strict_arguments.hpp"

#include <cstddef>
#include <optional>
#include <string_view>

namespace atomix::tools {
namespace {

constexpr char mark = '\1';

// An argument that already begins with the mark gets another one, so that it keeps its own.
bool needs_mark(std::string_view argument) {
  return argument.starts_with(mark) || (argument.starts_with('[') && argument.ends_with(']'));
}

}  // namespace

std::vector<std::string> protect_command(const CLI::App& app, int argc, const char* const* argv) {
  std::vector<std::string> words{argv, argv + argc};
  const std::optional<command_start> start = find_command_start(app, argc, argv);
  if (!start) return words;
  const auto first = words.begin() + start->index;
  for (auto word = first; word != words.end(); ++word)
    if (needs_mark(*word)) word->insert(word->begin(), mark);
  if (!start->follows_dashes) words.insert(first, "--");
  return words;
}

std::string without_mark(const std::string& argument) {
  return argument.starts_with(mark) ? argument.substr(1) : argument;
}

}  // namespace atomix::tools
