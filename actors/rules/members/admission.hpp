// SPDX-License-Identifier: Apache-2.0
/// \file Which newcomers a leader admits, and which members they replace. Pure.
#pragma once

#include "actors/rules/members/membership.hpp"

#include <absl/status/status.h>

#include <string>

namespace atomix::actors {

/// Returns ok if this leader will admit the newcomer, which repeats its hello once a second.
/// Errors: unavailable – not yet; aborted, already_exists – never, and the newcomer must stop.
[[nodiscard]] absl::Status check_newcomer(
    membership& known, const raft::core& core, const peer_hello& g);
/// Adds the newcomer to `c`, or says why that is not possible.
[[nodiscard]] absl::Status admit_newcomer(
    const connected_members& peers, const peer_hello& g, raft::configuration& c);
/// Returns the name of a member that should have dialled the newcomer and has not; empty if there
/// is none.
[[nodiscard]] std::string who_cannot_reach(
    const connected_members& peers, const raft::core& core, const peer_hello& g);
[[nodiscard]] bool is_removed_reserve(
    const membership& known, const raft::core& core, const peer_hello& g);
/// Removes from `c` each learner that was to replace a voter of the same name which is running
/// again.
void drop_needless_successors(
    const connected_members& peers, const raft::core& core, raft::configuration& c);

}  // namespace atomix::actors
