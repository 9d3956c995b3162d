// SPDX-License-Identifier: Apache-2.0
/// \file Whether the certificate of a connection entitles it to its greeting as a node.
#pragma once

#include "actors/peers.hpp"

namespace atomix::actors {

/// The certificate must have the node's name. Once there are access rules, a node that is no member
/// must be an administrator: members can read and write everything.
[[nodiscard]] absl::Status check_identity(
    const peers_state& s, net::connection_id connection, const greeting& g);

}  // namespace atomix::actors
