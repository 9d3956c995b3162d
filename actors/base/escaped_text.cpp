// SPDX-License-Identifier: Apache-2.0
#include "actors/base/escaped_text.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::actors {
namespace {

bool continues_character(char c) {
  return (static_cast<unsigned char>(c) & 0xc0U) == 0x80U;
}

// From U+0080 to U+009F: some terminals are controlled by these, too.
bool begins_c1_control(std::string_view text) {
  return text.size() > 1 && text[0] == '\xc2'
         && (static_cast<unsigned char>(text[1]) & 0xe0U) == 0x80U;
}

// Both bytes of a character count: one alone is not UTF-8, which Protobuf requires of text.
bool is_control(std::string_view text, std::size_t at) {
  const auto byte = static_cast<unsigned char>(text[at]);
  return byte < 0x20 || byte == 0x7f || begins_c1_control(text.substr(at))
         || (at > 0 && begins_c1_control(text.substr(at - 1)));
}

}  // namespace

std::string escaped(std::string_view text, std::size_t bytes_max) {
  std::size_t end = text.size();
  if (end > bytes_max) {
    end = bytes_max;
    while (end > 0 && continues_character(text[end]))
      --end;
  }
  std::string line;
  line.reserve(end);
  for (std::size_t at = 0; at < end; ++at) {
    if (is_control(text, at)) {
      absl::StrAppend(
          &line, "\\x", absl::Hex(static_cast<unsigned char>(text[at]), absl::kZeroPad2));
    } else {
      line += text[at];
    }
  }
  if (end < text.size()) absl::StrAppend(&line, "... (", text.size() - end, " more bytes)");
  return line;
}

}  // namespace atomix::actors
