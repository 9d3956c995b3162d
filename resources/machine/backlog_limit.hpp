// SPDX-License-Identifier: Apache-2.0
/// \file How much a resource keeps for clients that may never come for it. More is refused.
#pragma once

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace atomix::resources {

inline constexpr std::uint64_t backlog_items_max = 1'000'000;
inline constexpr std::size_t backlog_bytes_max = 256U << 20U;

/// The error for a full backlog. `what` begins the message, as in "The queue has".
[[nodiscard]] inline absl::Status backlog_is_full(std::string_view what, std::uint64_t items_max) {
  return absl::ResourceExhaustedError(
      absl::StrCat(
          std::string(what),
          " reached its limit of ",
          items_max,
          " elements or ",
          backlog_bytes_max >> 20U,
          " MiB: nothing was added."));
}

}  // namespace atomix::resources
