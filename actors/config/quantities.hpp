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

/// Digits, with a sign if the type has one: decimal, zeros in front change nothing; or hexadecimal
/// after 0x. Errors of all functions here: invalid_argument, with what is expected.
[[nodiscard]] absl::StatusOr<std::int64_t> parse_integer(std::string_view text);
[[nodiscard]] absl::StatusOr<std::uint64_t> parse_count(std::string_view text);

/// A whole or decimal number with one of the units ms, s, m, h; "0" needs none. What is not 0 does
/// not become 0 either, which often means "never": 0.1ms is refused.
[[nodiscard]] absl::StatusOr<std::chrono::milliseconds> parse_duration(std::string_view text);
/// The same, and a number without a unit is one of seconds.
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
