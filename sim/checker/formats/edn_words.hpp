// SPDX-License-Identifier: Apache-2.0
/// \file What single words of EDN mean: numbers, keywords, symbols.
#pragma once

#include "actors/history/value.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace atomix::checker {

/// Parses one EDN word. Requires: `word` is not empty.
[[nodiscard]] value value_of_word(std::string_view word);
/// The character that `\name` stands for, or `name` itself.
[[nodiscard]] value value_of_character(std::string_view name);
/// Parses `digits` as a number; nothing unless all of them are valid in `base`.
[[nodiscard]] std::optional<std::uint32_t> code_of(std::string_view digits, int base);

}  // namespace atomix::checker
