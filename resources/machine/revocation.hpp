// SPDX-License-Identifier: Apache-2.0
/// \file What a machine does when an access rule is revoked: docs/operate/security.md.
#pragma once

#include "resources/machine/machine.hpp"

namespace atomix::resources {

/// Optional: `void on_revoked(commit_context&, session_id)`, for each session that has sent a
/// command to this resource and may no longer write. It ends the session's waits, and need not
/// notify the session: the client gets `handle::on_denied`. `settle` follows, as after closings.
template <class M>
concept hears_revocations =
    requires(M m, commit_context& context, session_id session) { m.on_revoked(context, session); };

/// Optional: `static constexpr bool events_only_inform = true`. It declares that no event grants
/// anything, such as a lock.
///
/// With this or with `on_revoked`, events that a session may not read are withheld, and the session
/// continues.
/// With neither, such an event ends the session, which releases what the event has given it.
template <class M>
concept only_informs = M::events_only_inform;

}  // namespace atomix::resources
