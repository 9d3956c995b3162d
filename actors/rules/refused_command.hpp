// SPDX-License-Identifier: Apache-2.0
/// \file Refuses a command through the log, in a way that every program understands. The command
/// keeps its place in the session, but names a type that does not exist; that name holds the
/// reason.
#pragma once

#include <absl/status/status.h>

#include <cstdint>
#include <string>
#include <string_view>

namespace atomix::log {
class Command;  // NOLINT(readability-identifier-naming)
}  // namespace atomix::log

namespace atomix::actors {

/// All replicas will answer `command` with invalid_argument, and change nothing.
void refuse_command(log::Command& command, const std::string& reason);
enum class lack_of_space : std::uint8_t { on_disks, in_quota };
/// The same with a short entry, which drops the operation.
void refuse_command(log::Command& command, lack_of_space what);
/// Cause and remedy.
[[nodiscard]] std::string explain(lack_of_space what);
/// Whether this is the type of a refused command.
[[nodiscard]] bool is_refused_type(std::string_view type);
/// The error of a reply as its client should see it: of a refused command only the reason.
[[nodiscard]] std::string plain_error(std::string error);
/// The same for its code.
[[nodiscard]] absl::StatusCode plain_code(absl::StatusCode code, std::string_view error);

}  // namespace atomix::actors
