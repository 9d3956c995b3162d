// SPDX-License-Identifier: Apache-2.0
/// \file Read indexes: the leader's core grants them, and other members ask the leader
/// (thesis 6.4).
#pragma once

#include "actors/node/node.hpp"

namespace atomix::actors {

/// Requests a read index. A lost request is not retried, because the clients repeat their queries.
/// With the id 0, a follower only asks for the leader's commits.
void request_read(node_self self, std::uint64_t id);
void on_read_index(node_self self, const peer_said& in);
/// Passes granted reads to the gateway, or to the members that asked for them.
void pass_on_grants(node_self self, std::vector<raft::read_grant> grants);
/// Tells the commit index to the members that want it, unless one of `sent` does so.
void announce_commit(node_self self, const std::vector<raft::outbound>& sent);

}  // namespace atomix::actors
