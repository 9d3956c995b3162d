// SPDX-License-Identifier: Apache-2.0
/// \file The size limit of a machine's answers and events.
#pragma once

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>

#include <cstddef>

namespace atomix::resources {

/// The largest answer or event, in bytes. A larger one would delay all answers behind it: long
/// lists are read in parts.
inline constexpr std::size_t answer_bytes_max = 32U << 20U;

/// The error of a query whose answer exceeds `answer_bytes_max`.
[[nodiscard]] inline absl::Status answer_too_large() {
  return absl::ResourceExhaustedError(
      absl::StrCat(
          "the answer has more than the limit of ",
          answer_bytes_max,
          " bytes: ask for it in parts"));
}

}  // namespace atomix::resources
