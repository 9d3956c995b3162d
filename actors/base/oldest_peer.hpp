// SPDX-License-Identifier: Apache-2.0
/// \file The oldest release that this program talks to, and how it refuses older ones.
#pragma once

#include <absl/status/status.h>

#include <string>
#include <string_view>

namespace atomix::wire {
class ClientHello;  // NOLINT(readability-identifier-naming)
class ServerHello;  // NOLINT(readability-identifier-naming)
}  // namespace atomix::wire

namespace atomix::actors {

/// Refuses a member, called `who` in the message, whose version is before 0.13.0 or unreadable.
/// Errors: failed_precondition – with the upgrade step.
[[nodiscard]] absl::Status check_member_version(std::string_view who, const std::string& release);

/// A hello between a client and a server names no version, so these two look at its flags.
/// Errors: failed_precondition – with the upgrade step.
[[nodiscard]] absl::Status check_server_flags(const wire::ServerHello& hello);
/// Only a client that uses a session must pass: those of 0.13.0 send no flags on other connections.
[[nodiscard]] absl::Status check_client_flags(const wire::ClientHello& hello);

}  // namespace atomix::actors
