// SPDX-License-Identifier: Apache-2.0
/// \file The answers of servers that were asked for their status: which member and which cluster
/// each one is from. No clock and no I/O.
#pragma once

#include "actors/base/member_status.hpp"

#include <absl/status/statusor.h>

#include <map>
#include <string>
#include <vector>

namespace atomix::actors {

/// By endpoint: the answer, or why there is none.
using member_answers = std::map<std::string, absl::StatusOr<member_status>>;

/// Whether `entry` describes `member`. Compares ids, or names while the entry has no id.
[[nodiscard]] bool is_entry_of(const member_status::peer& entry, const member_status& member);
/// The entry of `member` in the list that `lister` gave; null if there is none.
[[nodiscard]] const member_status::peer* entry_of(
    const member_status& member, const member_status& lister);

/// Whether both answers come from one cluster. Answers without a UUID agree with those that list
/// the same member.
[[nodiscard]] bool is_same_cluster(const member_status& a, const member_status& b);
/// Whether both answers come from one process that was asked at two addresses, rather than a member
/// and a copy of its disk.
/// Requires: both were asked at the same time.
[[nodiscard]] bool is_same_server(const member_status& a, const member_status& b);

/// The leader of the latest term; `given.end()` if no member leads.
[[nodiscard]] member_answers::const_iterator latest_leader(const member_answers& given);

/// Returns a message that names the clusters and their servers; empty unless there are several.
[[nodiscard]] std::string several_clusters_in(const member_answers& given);

/// Says that the members know no leader, and which of them vote. Or else, that they follow a leader
/// which has not answered.
[[nodiscard]] std::string sentences_without_leader(const member_answers& given);

}  // namespace atomix::actors
