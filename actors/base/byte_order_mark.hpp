// SPDX-License-Identifier: Apache-2.0
/// \file Reads text files that begin with a byte order mark.
#pragma once

#include <iconv.h>

#include <cstdint>
#include <string>

namespace atomix {

/// Returns the text in UTF-8, without a byte order mark. Text with a UTF-16 mark is converted.
[[nodiscard]] inline std::string without_byte_order_mark(std::string text) {
  if (text.starts_with("\xEF\xBB\xBF")) return text.substr(3);
  if (!text.starts_with("\xFF\xFE") && !text.starts_with("\xFE\xFF")) return text;
  std::string converted(2 * text.size(), '\0');
  char* from = text.data();
  char* to = converted.data();
  std::size_t from_left = text.size();
  std::size_t to_left = converted.size();
  auto* const converter = ::iconv_open("UTF-8", "UTF-16");
  if (reinterpret_cast<std::intptr_t>(converter) == -1) return text;
  ::iconv(converter, &from, &from_left, &to, &to_left);
  ::iconv_close(converter);
  converted.resize(converted.size() - to_left);
  return from_left == 0 ? converted : text;
}

}  // namespace atomix
