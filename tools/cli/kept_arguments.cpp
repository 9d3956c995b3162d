// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/kept_arguments.hpp"

#include <cstddef>
#include <string_view>

namespace atomix::tools {
namespace {

constexpr char mark = '\1';

// An argument that already begins with the mark gets another one, so that it keeps its own.
bool needs_mark(std::string_view argument) {
  return argument.starts_with(mark) || (argument.starts_with('[') && argument.ends_with(']'));
}

bool runs_command(std::string_view noun, std::string_view verb) {
  return verb == "run" || (noun == "group" && verb == "join") || (noun == "tasks" && verb == "work")
         || (noun == "bus" && verb == "serve");
}

}  // namespace

std::vector<std::string> mark_lists(int argc, char** argv) {
  std::vector<std::string> marked;
  constexpr int first = 3;  // after `atomix lock run`
  if (argc <= first || !runs_command(argv[1], argv[2])) return marked;
  // The strings must not move, because `argv` points into them.
  marked.reserve(static_cast<std::size_t>(argc));
  bool is_after_dashes = false;
  for (int i = first; i < argc; ++i) {
    const std::string_view previous = argv[i - 1];
    is_after_dashes = is_after_dashes || (i > first && previous == "--");
    // Before `--`, a word after a flag may be the flag's value, and not an argument of the command.
    if (!needs_mark(argv[i]) || (!is_after_dashes && previous.starts_with('-'))) continue;
    argv[i] = marked.emplace_back(mark + std::string{argv[i]}).data();
  }
  return marked;
}

std::string without_mark(const std::string& argument) {
  return argument.starts_with(mark) ? argument.substr(1) : argument;
}

}  // namespace atomix::tools
