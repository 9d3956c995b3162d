// SPDX-License-Identifier: Apache-2.0
/// \file Limits of one client connection, besides `connection_limits`. A client that exceeds one is
/// refused.
#pragma once

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>

#include <cstddef>

namespace atomix::actors {

inline constexpr std::size_t entry_bytes_max = 8U << 20U;
// For opening, keep-alive and closing.
inline constexpr std::size_t small_entry_bytes_max = 1U << 10U;
inline constexpr std::size_t token_bytes_max = 64;
inline constexpr unsigned keep_alives_max = 1'000;
inline constexpr unsigned openings_max = 1'000;
inline constexpr std::size_t sessions_max = 10'000;
inline constexpr unsigned statuses_max = 1'000;
// The most requests in one read from the socket. A client's frames have at most 1 MiB, or one
// request.
inline constexpr std::size_t requests_max = 262'144;

[[nodiscard]] inline absl::Status check_limit(bool fits, const char* what) {
  if (fits) return absl::OkStatus();
  return absl::ResourceExhaustedError(absl::StrCat("too much at once on one connection: ", what));
}

[[nodiscard]] inline absl::Status check_size(std::size_t size, std::size_t size_max) {
  if (size <= size_max) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("a request of ", size, " bytes exceeds the limit of ", size_max));
}

}  // namespace atomix::actors
