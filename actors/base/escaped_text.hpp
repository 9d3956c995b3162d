// SPDX-License-Identifier: Apache-2.0
/// \file Escapes text from another process so that it is safe to log.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace atomix::actors {

/// Enough for one message, such as why another process refuses us.
inline constexpr std::size_t sentence_bytes_max = 1000;

/// Returns `text` on one line, with control characters written as \x0a. Text beyond `bytes_max` is
/// cut, and the result says how much is missing.
[[nodiscard]] std::string escaped(std::string_view text, std::size_t bytes_max = 100);
/// Returns a name between single quotes, as `escaped` writes it. Quotes and backslashes are escaped
/// too, so that no name reads like another one, or like the rest of a sentence.
[[nodiscard]] std::string in_quotes(std::string_view name);

}  // namespace atomix::actors
