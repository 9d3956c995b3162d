// SPDX-License-Identifier: Apache-2.0
/// \file Characters in texts of bytes. Files may come from Windows, as UTF-16.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::checker {

/// Appends a code point. A lone UTF-16 surrogate is encoded in three bytes, so that it is
/// preserved.
void append_utf8(std::string& text, std::uint32_t code);

/// Returns the length in bytes of the first character; 0 if `text` is empty or starts with invalid
/// UTF-8.
[[nodiscard]] std::size_t first_character(std::string_view text);
/// Counts the characters in `text`. Invalid bytes count too.
[[nodiscard]] std::size_t count_characters(std::string_view text);

/// Returns the length in bytes of the first character if that is white space, or a byte order mark;
/// otherwise 0.
[[nodiscard]] std::size_t first_space(std::string_view text);

/// Joins a high and a low UTF-16 surrogate into one code point; nothing if they are not such a
/// pair.
[[nodiscard]] std::optional<std::uint32_t> joined(std::uint32_t high, std::uint32_t low);

/// The text of a file, whose first bytes tell its encoding, as UTF-8 without a byte order mark.
/// `storage` holds it if it had to be converted.
[[nodiscard]] std::string_view as_utf8(std::string_view file, std::string& storage);

}  // namespace atomix::checker
