// SPDX-License-Identifier: Apache-2.0
/// \file Requests for a session that a script runs by hand, without the client library.
#pragma once

#include "net/wire.pb.h"

#include <cstdint>
#include <string>

namespace atomix::sim {

[[nodiscard]] wire::Request open_request(const std::string& token, std::uint64_t timeout_ms);
/// Builds an attach request for a session that has no answer to any command yet.
[[nodiscard]] wire::Request attach_request(std::uint64_t session, std::uint64_t attempt);

}  // namespace atomix::sim
