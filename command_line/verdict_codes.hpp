// SPDX-License-Identifier: Apache-2.0
/// \file Exit codes of `atomix sim`, `check` and `torture`. They are those of Jepsen.
#pragma once

namespace atomix {

inline constexpr int exit_valid = 0;
inline constexpr int exit_violation = 1;
inline constexpr int exit_unknown = 2;
inline constexpr int exit_bad_arguments = 254;
inline constexpr int exit_internal_error = 255;

}  // namespace atomix
