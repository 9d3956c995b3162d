// SPDX-License-Identifier: Apache-2.0
/// \file Values and names as messages show them: of a readable length, whatever a history holds.
#pragma once

#include "actors/history/value.hpp"

#include <string>
#include <string_view>

namespace atomix::checker {

/// Long texts are cut in the middle, between two characters:
/// `[0 1 2 ... 4999974 characters ... 9]`. A control character or an invalid byte becomes a
/// replacement character.
[[nodiscard]] std::string brief_text(std::string_view text);
[[nodiscard]] std::string brief(const value& v);

/// Returns a string without its quotes, a keyword without its colon, and else the text of `v`.
[[nodiscard]] inline std::string plain_text_of(const value& v) {
  if (const auto* text = v.as<std::string>()) return *text;
  if (const auto* word = v.as<keyword>()) return word->name;
  return to_text(v);
}

}  // namespace atomix::checker
