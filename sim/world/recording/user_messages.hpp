// SPDX-License-Identifier: Apache-2.0
/// \file The messages of users' programs, in words for a report.
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace atomix::sim {

/// The function of `testing::experiment::describe_messages`. It may be empty.
using message_describer = std::function<std::string(std::string_view message)>;

/// One short line: what `describe` says of the message. If `describe` is empty, throws or returns
/// nothing, the line is the message itself: as text if it is text, else in hexadecimal.
[[nodiscard]] std::string user_message_words(
    std::string_view message, const message_describer& describe);

}  // namespace atomix::sim
