// SPDX-License-Identifier: Apache-2.0
/// \file The words of a simple command, which can start without a shell.
#pragma once

#include <absl/status/statusor.h>

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

/// Returns the value of `name` among variables such as "NAME=text"; empty if it is not set.
[[nodiscard]] std::string value_in(
    const std::vector<std::string>& environment, std::string_view name);

/// Splits `command` as `sh` would. It may have quotes, backslashes, $NAME and ${NAME}, and begin
/// with `exec`. Errors: invalid_argument, with the character that needs a shell.
[[nodiscard]] absl::StatusOr<std::vector<std::string>> words_of_command(
    std::string_view command, const std::vector<std::string>& environment);

/// Whether `command` is `exec` and words that mean the same with and without a shell.
[[nodiscard]] bool is_plain_exec(std::string_view command);

/// Returns the words with the quotes that they need, each after a space.
[[nodiscard]] std::string text_of_words(std::span<const std::string> words);
/// Returns the command for the `test` of a health check in Docker's form, such as ["CMD", "true"].
[[nodiscard]] std::string command_of_health_test(std::span<const std::string> test);

/// Whether every shell passes a variable of this name on to the programs that it starts.
[[nodiscard]] bool is_name_for_shells(std::string_view name);

}  // namespace atomix::guest
