// SPDX-License-Identifier: Apache-2.0
/// \file Turns socket errors of the operating system into messages with cause, location and remedy.
#pragma once

#include "net/address.hpp"

#include <absl/status/status.h>

#include <string>
#include <system_error>

namespace atomix::net {

/// A connection to `place` could not be made.
[[nodiscard]] absl::Status dial_error(const std::error_code& error, const std::string& place);
/// The name in `place` could not be looked up.
[[nodiscard]] absl::Status lookup_error(const std::error_code& error, const std::string& place);
/// An established connection with `place` broke.
[[nodiscard]] absl::Status stream_error(const std::error_code& error, const std::string& place);
/// Nothing can be accepted on `local`.
[[nodiscard]] absl::Status listen_error(const std::error_code& error, const address& local);
/// A listener cannot take the next connection, and perhaps none for a long time.
[[nodiscard]] absl::Status accept_error(const std::error_code& error);
[[nodiscard]] absl::Status handshake_timeout_error(const std::string& place);

}  // namespace atomix::net
