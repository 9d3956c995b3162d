// SPDX-License-Identifier: Apache-2.0
/// \file Checks the options of a client, and turns them into those of its session.
#pragma once

#include "actors/client.hpp"
#include "actors/session/session_options.hpp"

namespace atomix::actors {

/// Errors: invalid_argument – which option is wrong.
[[nodiscard]] absl::StatusOr<session_options> session_options_from(const client_options& options);

/// Returns the `session_options::check_listening` of a real client. Without TLS, a bus may be as
/// open to the network as its cluster is, whose operator has chosen that, but no more.
[[nodiscard]] std::function<absl::Status(const std::string&)> listening_check(
    const tls_options& tls, const std::vector<net::address>& servers);

}  // namespace atomix::actors
