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

}  // namespace atomix::checker
