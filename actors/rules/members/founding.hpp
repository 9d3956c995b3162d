// SPDX-License-Identifier: Apache-2.0
/// \file How servers with empty data directories form a new cluster. Pure.
#pragma once

#include "actors/rules/members/connected_members.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace atomix::actors {

/// Returns `c` with the UUID, the limits and the features of a cluster that this member founds.
[[nodiscard]] raft::configuration as_new_cluster(
    raft::configuration c, const membership_setup& own);
/// The UUIDs of this server and of the connected ones with an empty log, by name.
[[nodiscard]] std::map<std::string, std::string> blank_newcomers(const connected_members& peers);
/// The names of the servers with which this one is to form a cluster, its own included.
[[nodiscard]] std::set<std::string> expected_founders(const connected_members& peers);
/// Returns why the kinds that the servers ask for cannot form a cluster; empty if there is no such
/// reason.
[[nodiscard]] std::string why_kinds_prevent_founding(const connected_members& peers);
/// Returns the input that writes the first entry of a new cluster, once that is possible.
[[nodiscard]] std::optional<raft::input> form_cluster(const connected_members& peers);

}  // namespace atomix::actors
