// SPDX-License-Identifier: Apache-2.0
/// \file Histories with one line of JSON for each operation, not for its call and its return.
///
///     {"id": 0, "p": 1, "f": "cas", "k": null, "a": [1, 2], "r": true, "call": 4, "ret": 7}
///
/// `p` is the client, `k` the object if there are many, `a` the argument, `r` the result. `call`
/// and `ret` are numbers that grow with time; `ret` is -1 if the call never returned.
#pragma once

#include "sim/checker/formats/read_history.hpp"

#include <absl/status/statusor.h>

#include <string>
#include <string_view>

namespace atomix::checker {

[[nodiscard]] bool is_flat_history(std::string_view text);
/// Errors: invalid_argument with source, line, cause and remedy.
[[nodiscard]] absl::StatusOr<history> read_flat_history(
    std::string_view text, const std::string& source, const read_options& options);

}  // namespace atomix::checker
