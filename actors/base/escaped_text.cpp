// SPDX-License-Identifier: Apache-2.0
#include "actors/base/escaped_text.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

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

}  // namespace atomix::actors
