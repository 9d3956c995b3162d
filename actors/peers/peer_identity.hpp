// SPDX-License-Identifier: Apache-2.0
/// \file What the certificate of another node allows it to do.
#pragma once

#include "actors/messages/messages.hpp"
#include "actors/rules/replica_setup.hpp"

#include <optional>
#include <string>

namespace atomix::actors {

/// The name in the other side's certificate. Returns nothing if this connection needs no
/// certificate.
[[nodiscard]] std::optional<std::string> certified_name(
    const replica_setup& setup, const net::transport& network, net::connection_id connection);
/// Checks that the dialled member answers, and not another program on its host.
[[nodiscard]] absl::Status check_dialled(
    const replica_setup& setup,
    const std::optional<std::string>& principal,
    const std::string& name);
/// Whether this is the name of the one certificate that all members may use.
[[nodiscard]] bool is_shared_name(const replica_setup& setup, const std::string& principal);
/// A caller's certificate must have the name in its hello, and the name recorded for its id.
[[nodiscard]] absl::Status check_caller_name(
    const std::string& principal, const peer_hello& hello, const roster& roster);
/// A caller's certificate must be valid for a server at its address. A client's certificate is not.
[[nodiscard]] absl::Status check_caller_certificate(
    const replica_setup& setup,
    const net::transport& network,
    net::connection_id connection,
    const peer_hello& hello,
    const roster& roster);
/// A caller that is no member must be an administrator: members can read and write everything.
/// Requires: `check_caller_name` has passed.
[[nodiscard]] absl::Status check_non_member(
    const peer_hello& hello, const access_guard& access, const std::string& my_name);

}  // namespace atomix::actors
