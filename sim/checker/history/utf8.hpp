// SPDX-License-Identifier: Apache-2.0
/// \file Characters in texts of bytes. Files may come from Windows, as UTF-16.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::checker {

/// Half of a pair in UTF-16 gets the three bytes that its number has, so that it stays what it is.
void append_utf8(std::string& text, std::uint32_t code);

/// How many bytes of `text` are its first character; 0 if they are none in UTF-8, or it is empty.
[[nodiscard]] std::size_t first_character(std::string_view text);
/// Characters that begin in `text`; bytes that are no UTF-8 count, too.
[[nodiscard]] std::size_t count_characters(std::string_view text);

/// A high and the low half behind it as one character.
[[nodiscard]] std::optional<std::uint32_t> joined(std::uint32_t high, std::uint32_t low);

/// The text of a file, whose first bytes tell its encoding, as UTF-8 without a byte order mark.
/// `storage` holds it if it had to be converted.
[[nodiscard]] std::string_view as_utf8(std::string_view file, std::string& storage);

}  // namespace atomix::checker
