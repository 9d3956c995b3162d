// SPDX-License-Identifier: Apache-2.0
/// \file What other members, clients and the operator are told about the members. Pure.
#pragma once

#include "actors/rules/members/membership.hpp"

#include <string>
#include <vector>

namespace atomix::actors {

/// Returns the hello that this member sends.
[[nodiscard]] peer_hello own_hello(const membership& known, const raft::core& core);
/// Returns the members according to the log, or else the operator's list.
[[nodiscard]] std::vector<known_member> list_members(
    const membership& known, const raft::core& core);
/// Returns the pending features according to the newest configuration.
[[nodiscard]] pending_features find_pending_features(
    const membership& known, const raft::core& core);
/// Lists the versions of this member and the connected ones: "n1 runs 0.3.0, n2 runs 0.3.0".
[[nodiscard]] std::string programs_of(const connected_members& peers);
/// Whether this server has no data, knows of no cluster, and founds one only after `atomix init`.
[[nodiscard]] bool waits_for_init(const membership& known, const raft::core& core);
/// Why there is no cluster yet, or no leader, as far as empty data directories are the reason.
[[nodiscard]] std::string what_is_missing(const membership& known, const raft::core& core);

}  // namespace atomix::actors
