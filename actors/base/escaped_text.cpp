// SPDX-License-Identifier: Apache-2.0
#include "actors/base/escaped_text.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

namespace atomix::actors {
namespace {

bool continues_character(char c) {
  return (static_cast<unsigned char>(c) & 0xc0U) == 0x80U;
}

}  // namespace

std::string escaped(std::string_view text, std::size_t bytes_max) {
  std::size_t end = text.size();
  if (end > bytes_max) {
    end = bytes_max;
    while (end > 0 && continues_character(text[end]))
      --end;
  }
  std::string line = visible(text.substr(0, end));
  if (end < text.size()) absl::StrAppend(&line, "... (", text.size() - end, " more bytes)");
  return line;
}

std::string in_quotes(std::string_view name) {
  constexpr std::size_t bytes_max = 1'024;
  const std::string plain =
      absl::StrReplaceAll(std::string{name}, {{"\\", "\\x5c"}, {"'", "\\x27"}});
  return absl::StrCat("'", escaped(plain, bytes_max), "'");
}

}  // namespace atomix::actors
