// SPDX-License-Identifier: Apache-2.0
/// \file What a version of Atomix can do that an older version could not. The log says which
/// features are on. One is turned on when it is first needed or when the operator finishes an
/// upgrade, and only if all members have it. Until then members can be rolled back to an older
/// version.
#pragma once

#include "resources/state/state_version.hpp"

#include "raft/core/entry.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace atomix::resources {
class machine_registry;
}  // namespace atomix::resources

namespace atomix::actors {

/// The member takes part in comparisons of states. An option withholds this feature, and the log
/// does not record it.
inline constexpr const char* feature_compares = "compares states";

inline constexpr const char* feature_format_2 = "format 2";
inline constexpr const char* feature_keep_alives = "keep-alives of several sessions";
inline constexpr const char* feature_snapshots = "snapshots";
inline constexpr const char* feature_successors = "learners replace voters";
inline constexpr const char* feature_deletion_notices = "notices of deletions";
inline constexpr const char* feature_protected_grants = "protects grants";
inline constexpr const char* feature_kinds = "kinds of members";
inline constexpr const char* feature_balance_goal = "goal of balancing";

/// Types of resources are features, too.
[[nodiscard]] std::string feature_of_type(const std::string& type);
/// The versions of types are features too. Version 0 is the type itself.
[[nodiscard]] std::string feature_of_version(
    const std::string& type, resources::type_version version);
/// The hosts of a type keep its listeners: see `resources::takes_listeners`.
[[nodiscard]] std::string feature_of_listeners(const std::string& type);
[[nodiscard]] bool is_listener_feature(const std::string& feature);
[[nodiscard]] bool is_type_feature(const std::string& feature);
[[nodiscard]] bool is_version_feature(const std::string& feature);

/// All features of this program with these types.
[[nodiscard]] std::set<std::string> features_of(const resources::machine_registry& machines);
/// Returns `features` without those that the log does not record.
[[nodiscard]] std::set<std::string> logged_features(std::set<std::string> features);

[[nodiscard]] bool is_on(const raft::configuration& c, const std::string& feature);
[[nodiscard]] resources::type_version version_in_force(
    const raft::configuration& c, const std::string& type);

/// Features that are not on although a member has them, each with the members that are not known to
/// have it.
using pending_features = std::map<std::string, std::vector<std::string>>;

/// Why `feature` cannot be turned on, and the remedy. Requires: `lacking` is not empty.
[[nodiscard]] std::string why_not_on(
    const std::string& feature, const std::vector<std::string>& lacking);

}  // namespace atomix::actors
