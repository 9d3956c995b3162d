// SPDX-License-Identifier: Apache-2.0
/// \file Reads the lines of Jepsen's console log that contain `4  :invoke  :write  3`.
#pragma once

#include "sim/checker/formats/event_pairing.hpp"

namespace atomix::checker {

/// Errors: invalid_argument with line, cause and remedy; also if a text has no event.
[[nodiscard]] absl::Status read_console_log(
    std::string_view text, const read_options& options, event_pairing& pairing);

}  // namespace atomix::checker
