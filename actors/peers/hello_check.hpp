// SPDX-License-Identifier: Apache-2.0
/// \file Whether a caller belongs to this cluster: compares its hello with the roster.
#pragma once

#include "actors/messages/messages.hpp"

#include <absl/status/status.h>

#include <string>

namespace atomix::wire {
class PeerHello;
}  // namespace atomix::wire

namespace atomix::actors {

/// Refuses members before 0.13.0, so all other code may rely on what that release sends and reads.
/// Errors: failed_precondition – the message is meant for the operator of either side;
///         invalid_argument – the hello is malformed.
[[nodiscard]] absl::Status check_hello(
    const roster& roster,
    const std::string& cluster_name,
    const wire::PeerHello& raw,
    const peer_hello& hello);

/// Refuses a caller with another alias. A side without an alias is accepted, because it may not
/// have been restarted yet.
[[nodiscard]] absl::Status check_alias(
    const roster& roster, const std::string& alias, const wire::PeerHello& raw);

/// Refuses a caller that has not led yet, if this cluster is another restore or recovery of the
/// same cluster. The message is for the caller, which stops.
[[nodiscard]] absl::Status check_restore(
    const roster& roster, const std::string& cluster_name, const wire::PeerHello& raw);

/// Whether this member lost its disk and founded a second cluster by mistake: its cluster has never
/// changed, and the caller's cluster has a member with this name at this address. If it founded the
/// cluster with others, that must have been `just_now`.
[[nodiscard]] bool shows_second_cluster(
    const roster& roster,
    const std::string& cluster_name,
    const wire::PeerHello& raw,
    const peer_hello& hello,
    bool just_now);

/// Whether the caller was removed: it has an older configuration, and the current one does not name
/// it. A caller with a newer configuration may have been added since.
[[nodiscard]] bool was_removed(const roster& roster, const peer_hello& hello);
/// Whether the newest configuration in the caller's log is outdated.
[[nodiscard]] bool has_older_members(const roster& roster, const peer_hello& hello);

}  // namespace atomix::actors
