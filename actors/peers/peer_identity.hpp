// SPDX-License-Identifier: Apache-2.0
/// \file Whether the certificate of a connection entitles it to its greeting as a node.
#pragma once

#include "actors/peers/peers.hpp"

namespace atomix::actors {

/// The certificate must have the node's name. Once there are access rules, a node that is no member
/// must be an administrator: members can read and write everything.
[[nodiscard]] absl::Status check_identity(
    const peers_state& s, net::connection_id connection, const peer_hello& g);
/// Whether it needs no access rule for that.
[[nodiscard]] bool counts_as_member(
    const peers_state& s, net::connection_id connection, const peer_hello& g);
/// The member that was dialled must answer, not another program on its host.
[[nodiscard]] absl::Status check_dialled(const peers_state& s, const peer_link& link);

}  // namespace atomix::actors
