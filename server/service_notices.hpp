// SPDX-License-Identifier: Apache-2.0
/// \file A server under a service manager: reports its state by the protocol of systemd (man 3
/// sd_notify), and marks lines of its log with their priority.
#pragma once

#include <absl/status/status.h>

#include <string_view>

namespace atomix::server {

/// Sends `state`, assignments such as "READY=1" separated by line feeds, to the socket that
/// NOTIFY_SOCKET names. Does nothing if that is not set.
/// Errors: unavailable – not sent. A unit of `Type=notify` that misses READY=1 fails to start.
[[nodiscard]] absl::Status notify_service_manager(std::string_view state);

/// Returns the prefix of a line of the log, such as "<4>" for a warning (man 3 sd-daemon), if
/// standard error is connected to the journal, which removes it. Otherwise empty.
[[nodiscard]] std::string_view journal_priority(std::string_view severity);

}  // namespace atomix::server
