// SPDX-License-Identifier: Apache-2.0
/// \file The gateway enforces what `access_guard` decides. A function that returns false has
/// answered or refused the client, whose connection may be gone.
#pragma once

#include "actors/gateway/gateway_requests.hpp"

namespace atomix::actors {

/// Writes the principal into token and entry.
[[nodiscard]] bool may_open(gateway_self self, net::connection_id from, wire::OpenSession& r);
/// To all but its owner a session is gone.
[[nodiscard]] bool may_attach(gateway_self self, net::connection_id from, session_id session);
/// May replace the entry by a refusal.
[[nodiscard]] bool may_propose(gateway_self self, net::connection_id from, wire::Command& r);
/// For keep-alives and closings.
[[nodiscard]] bool may_maintain(
    gateway_self self, net::connection_id from, session_id session, const std::string& entry);
[[nodiscard]] bool may_query(gateway_self self, query_order& order);
[[nodiscard]] bool may_administer(gateway_self self, net::connection_id from);
/// Events are never skipped: a session that has lost access to one ends.
[[nodiscard]] bool may_deliver(gateway_self self, attachment& a, const event_for& e);

/// Takes new rules, and detaches sessions from connections that do not own them.
void use_rules(gateway_self self, access_guard now);
void note_owners(gateway_state& s, const applied_output& out);
/// The session is gone for its client at once, and releases what it holds after its timeout.
void propose_expiry(gateway_self self, session_id session);

}  // namespace atomix::actors
