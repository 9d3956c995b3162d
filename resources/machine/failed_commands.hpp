// SPDX-License-Identifier: Apache-2.0
/// \file Errors of commands that may have changed the state. Replies have no field for this, so the
/// end of the text says it.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/answer_limit.hpp"

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>

#include <string_view>

namespace atomix::resources {

inline constexpr const char* changes_stay = ". Changes before the exception stay.";
inline constexpr const char* took_effect = ". The command has taken effect.";

/// The error of a command whose answer is larger than `answer_bytes_max`.
[[nodiscard]] inline absl::Status reply_too_large() {
  return absl::ResourceExhaustedError(
      absl::StrCat(
          "the answer has more than the limit of ",
          answer_bytes_max,
          " bytes, and is not sent",
          took_effect));
}

[[nodiscard]] inline bool may_have_changed(absl::StatusCode code, std::string_view error) {
  return (code == absl::StatusCode::kInternal && error.ends_with(changes_stay))
         || (code == absl::StatusCode::kResourceExhausted && error.ends_with(took_effect));
}

}  // namespace atomix::resources
