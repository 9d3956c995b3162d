// SPDX-License-Identifier: Apache-2.0
/// \file Whether the caller belongs here: what a member says of itself against what is known.
#pragma once

#include "actors/messages/messages.hpp"

#include <absl/status/status.h>

#include <string>

namespace atomix::wire {
class PeerHello;
}  // namespace atomix::wire

namespace atomix::actors {

/// Errors: failed_precondition – with a sentence for the operator of either side.
[[nodiscard]] absl::Status check_greeting(
    const roster& known,
    const std::string& cluster_name,
    const wire::PeerHello& hello,
    const peer_hello& g);

/// This member has founded a cluster and has never changed it, and the caller's cluster has a
/// member of this name at this address: that member has lost its disk, and was started as at first.
/// If it has founded the cluster with others, that must have been `just_now`.
[[nodiscard]] bool shows_second_cluster(
    const roster& known,
    const std::string& cluster_name,
    const wire::PeerHello& hello,
    const peer_hello& g,
    bool just_now);

/// It knows the cluster by an older configuration, and the present one does not name it. Who knows
/// a newer one may have come since.
[[nodiscard]] bool was_removed(const roster& known, const peer_hello& g);

}  // namespace atomix::actors
