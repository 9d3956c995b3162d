// SPDX-License-Identifier: Apache-2.0
/// \file Requests of administrators: transfer leadership, remove a member, fetch a snapshot.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

/// Errors: the client is no administrator, or this member cannot tell yet.
[[nodiscard]] absl::Status administer(
    gateway_self self, const client_connection& client, const wire::Request& r);
/// Needs no administrator: an empty member has no access rules, and another one changes nothing.
/// Errors: the client wants another cluster, or an impossible index.
[[nodiscard]] absl::Status answer_init(
    gateway_self self, const client_connection& client, const wire::InitCluster& r);
void answer_transfer(gateway_self self, const handed_over& h);
void answer_kind_change(gateway_self self, const kind_changed& k);
void answer_removal(gateway_self self, const member_removed& r);

}  // namespace atomix::actors
