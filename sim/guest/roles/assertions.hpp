// SPDX-License-Identifier: Apache-2.0
/// \file The assertions that programs write in the format of the Antithesis SDKs.
#pragma once

#include "actors/program/context.hpp"

#include <optional>
#include <string>
#include <utility>

namespace atomix::guest {

/// The claim, and a sentence with the details.
using failed_assertion = std::pair<std::string, std::string>;

/// Returns an assertion that fails. A line that cannot be read may hide one, so it fails too.
/// Other messages are ignored.
[[nodiscard]] std::optional<failed_assertion> failure_in(const std::string& line);
/// Like `failure_in`. It also passes an assertion that must be reached on as `sometimes`.
[[nodiscard]] std::optional<failed_assertion> judge_assertion(
    const std::string& line, context& node);
/// For a guest that has ended, and had only begun a message.
[[nodiscard]] std::string warning_of_unfinished_assertion(const std::string& begun);

}  // namespace atomix::guest
