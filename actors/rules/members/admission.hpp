// SPDX-License-Identifier: Apache-2.0
/// \file Which newcomers a leader takes in, and in whose place. Pure.
#pragma once

#include "actors/rules/members/membership.hpp"

#include <absl/status/status.h>

#include <string>

namespace atomix::actors {

/// Why this leader does not take in a newcomer; ok if it will. Newcomers greet once a second.
/// Errors: unavailable – not yet; aborted, already_exists – never, and the newcomer must stop.
[[nodiscard]] absl::Status check_newcomer(
    membership& known, const raft::core& core, const peer_hello& g);
/// Adds the newcomer to `c`, or says why that is not possible.
[[nodiscard]] absl::Status admit_newcomer(
    const connected_members& peers, const peer_hello& g, raft::configuration& c);
/// The name of a member that must have dialled the newcomer and has not; else empty.
[[nodiscard]] std::string who_cannot_reach(
    const connected_members& peers, const raft::core& core, const peer_hello& g);
[[nodiscard]] bool is_removed_reserve(
    const membership& known, const raft::core& core, const peer_hello& g);
/// A member that is back keeps its place against a server that only has its name.
void drop_needless_successors(
    const connected_members& peers, const raft::core& core, raft::configuration& c);

}  // namespace atomix::actors
