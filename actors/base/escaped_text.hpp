// SPDX-License-Identifier: Apache-2.0
/// \file Text of another process, made fit for a log.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace atomix::actors {

/// Enough for a sentence, such as why another process refuses us.
inline constexpr std::size_t sentence_bytes_max = 1000;

/// On one line: control characters are written as \x0a. Of a longer text than `bytes_max` the
/// beginning, and how much was left out.
[[nodiscard]] std::string escaped(std::string_view text, std::size_t bytes_max = 100);

}  // namespace atomix::actors
