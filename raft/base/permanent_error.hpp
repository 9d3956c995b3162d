// SPDX-License-Identifier: Apache-2.0
/// \file Errors that a restart cannot fix: the operator must change the configuration first.
#pragma once

#include <absl/status/status.h>
#include <absl/strings/cord.h>

namespace atomix {

inline constexpr const char* permanent_error_mark = "atomix/permanent";

[[nodiscard]] inline absl::Status permanent(absl::Status error) {
  error.SetPayload(permanent_error_mark, {});
  return error;
}

[[nodiscard]] inline bool is_permanent(const absl::Status& error) {
  return error.GetPayload(permanent_error_mark).has_value();
}

}  // namespace atomix
