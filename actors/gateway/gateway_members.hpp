// SPDX-License-Identifier: Apache-2.0
/// \file What clients are told of the members, and ask of them.
#pragma once

#include "actors/gateway/gateway_requests.hpp"

namespace atomix::actors {

/// Says who this server is, and where the members are.
void introduce(gateway_self self, net::connection_id connection);
/// Tells all clients where the members are.
void on_roster(gateway_self self, roster now);

void transfer_leadership(
    gateway_self self, net::connection_id connection, const wire::TransferLeadership& r);
void remove_member(gateway_self self, net::connection_id connection, const wire::RemoveMember& r);
/// A part of one, for a backup.
void send_snapshot(
    gateway_self self, net::connection_id connection, const wire::SnapshotRequest& r);
/// To the client that asked for it.
void answer_transfer(gateway_self self, const handed_over& h);
void answer_removal(gateway_self self, const member_removed& r);

}  // namespace atomix::actors
