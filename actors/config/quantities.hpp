// SPDX-License-Identifier: Apache-2.0
/// \file Numbers, durations and sizes as people write them: `17`, `250ms`, `10s`, `64MiB`. Also
/// lists, split at commas.
#pragma once

#include <absl/status/statusor.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace atomix {

/// Parses a decimal number, whose leading zeros are ignored, or a hexadecimal one after 0x. Only
/// signed types take a sign. Errors of all functions here: invalid_argument, with what is expected.
[[nodiscard]] absl::StatusOr<std::int64_t> parse_integer(std::string_view text);
[[nodiscard]] absl::StatusOr<std::uint64_t> parse_count(std::string_view text);

/// Parses a whole or decimal number with the unit ms, s, m or h; "0" needs none. A value that would
/// round to 0, such as 0.1ms, is refused, because 0 often means "never".
[[nodiscard]] absl::StatusOr<std::chrono::milliseconds> parse_duration(std::string_view text);
/// Like `parse_duration`, but a number without a unit means seconds.
[[nodiscard]] absl::StatusOr<std::chrono::milliseconds> parse_seconds(std::string_view text);
/// A number of bytes, with or without B, KiB, MiB, GiB or kB, MB, GB.
[[nodiscard]] absl::StatusOr<std::uint64_t> parse_size(std::string_view text);

/// The shortest text that `parse_duration` reads back.
[[nodiscard]] std::string format_duration(std::chrono::milliseconds duration);
/// The shortest text that `parse_size` reads back.
[[nodiscard]] std::string size_text(std::uint64_t bytes);

/// The parts between commas, without empty ones.
[[nodiscard]] std::vector<std::string> split_list(std::string_view text);

}  // namespace atomix
