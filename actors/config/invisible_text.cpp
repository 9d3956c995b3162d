// SPDX-License-Identifier: Apache-2.0
#include "actors/config/invisible_text.hpp"

#include "raft/base/text.hpp"
#include "raft/base/utf8.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix {
namespace {

std::string_view without_comment(std::string_view line) {
  const std::size_t first = line.find_first_not_of(" \t");
  if (first != std::string_view::npos && line[first] == ';') return {};
  return line.substr(0, line.find('#'));
}

}  // namespace

std::optional<std::string> find_invisible(std::string_view text) {
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::size_t length = std::min(text.find('\n'), text.size());
    const std::string_view line = without_comment(text.substr(0, length));
    text.remove_prefix(std::min(length + 1, text.size()));
    for (std::size_t at = 0; at < line.size(); ++at) {
      const std::string name = name_of_invisible(line.substr(at));
      if (name.empty()) continue;
      const std::size_t column = count_characters(line.substr(0, at)) + 1;
      return absl::StrCat(
          "line ", number, ", column ", column, " has an invisible character: ", name, ".");
    }
  }
  return std::nullopt;
}

}  // namespace atomix
