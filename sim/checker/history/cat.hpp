// SPDX-License-Identifier: Apache-2.0
/// \file String concatenation. Debian's Abseil does not accept std::string_view.
/// Internal: installed only because other headers need it.
#pragma once

#include <concepts>
#include <string>
#include <string_view>

namespace atomix::checker {

template <class... Pieces>
void append(std::string& text, const Pieces&... pieces) {
  const auto add = [&text]<class T>(const T& piece) {
    if constexpr (std::integral<T>) {
      text += std::to_string(piece);
    } else {
      text += std::string_view{piece};
    }
  };
  (add(pieces), ...);
}

template <class... Pieces>
[[nodiscard]] std::string cat(const Pieces&... pieces) {
  std::string text;
  append(text, pieces...);
  return text;
}

[[nodiscard]] inline bool contains(std::string_view text, std::string_view piece) {
  return text.contains(piece);
}

}  // namespace atomix::checker
