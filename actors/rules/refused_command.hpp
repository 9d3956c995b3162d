// SPDX-License-Identifier: Apache-2.0
/// \file Refuses a command through the log, in a way that every version understands. The command
/// keeps its position in the session's order, but names a type that does not exist; that name holds
/// the reason.
#pragma once

#include <absl/status/status.h>

#include <cstdint>
#include <string>
#include <string_view>

namespace atomix::log {
class Command;  // NOLINT(readability-identifier-naming)
}  // namespace atomix::log

namespace atomix::actors {

/// Rewrites `command` so that all replicas answer it with invalid_argument, and change nothing.
void refuse_command(log::Command& command, const std::string& reason);
enum class lack_of_space : std::uint8_t { on_disks, in_quota };
/// Refuses `command` for lack of space. The operation is dropped, so that the entry is short.
void refuse_command(log::Command& command, lack_of_space what);
/// Returns the cause and the remedy as text.
[[nodiscard]] std::string explain(lack_of_space what);
/// Whether this is the type of a refused command.
[[nodiscard]] bool is_refused_type(std::string_view type);
/// Returns the error text that the client should see. For a refused command that is only the
/// reason.
[[nodiscard]] std::string plain_error(std::string error);
/// Returns the status code that the client should see, as `plain_error` does for the text.
[[nodiscard]] absl::StatusCode plain_code(absl::StatusCode code, std::string_view error);

}  // namespace atomix::actors
