// SPDX-License-Identifier: Apache-2.0
/// \file Snapshots outside of a cluster: what is in a file, and a new cluster that begins with it.
#pragma once

#include "resources/access/rules.hpp"

#include "raft/core/entry.hpp"
#include "raft/storage/file_system.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <map>
#include <string>

namespace atomix::actors {

struct snapshot_summary {
  raft::log_start start;
  std::uint64_t bytes = 0;
  std::uint64_t sessions = 0;
  std::map<std::string, std::uint64_t> resources;  ///< how many, by type
  resources::access::rules rules;
};
/// Reads the whole snapshot and summarizes it.
/// Errors: data_loss – truncated or altered, with the position; failed_precondition – written by an
///         incompatible program.
[[nodiscard]] absl::StatusOr<snapshot_summary> inspect_snapshot(
    raft::file_system& files, const std::string& path);

/// The name of a restored cluster: `chosen`, or else that in the backup, or else the default.
[[nodiscard]] std::string restored_cluster_name(
    const std::string& chosen, const snapshot_summary& backup);

/// The configuration of a new cluster, with the features and limits of the old one.
[[nodiscard]] raft::configuration cluster_of_one(
    raft::configuration old,
    const std::string& uuid,
    node_id id,
    const raft::member_facts& member,
    index_t begins_behind);
/// Returns the index at which the log of a restored cluster begins: at least the microseconds since
/// 1970. No cluster has written that many entries, and each new one begins higher than the one
/// before.
[[nodiscard]] index_t first_index_above(std::uint64_t highest_known);
inline constexpr std::uint64_t first_index_max = 1ULL
                                                 << 53U;  ///< JSON readers round larger numbers

struct restored_member {
  std::string directory;     ///< absent, empty, or left by a restore that failed
  std::string cluster_name;  ///< the name that members and clients must use
  std::string name;
  std::string address;       ///< where others reach it
  std::string uuid;          ///< the UUID of the data directory
  std::string cluster_uuid;  ///< of the new cluster: clients and members of the old one are refused
  /// The index after which its log begins: higher than any number that the old cluster has given
  /// out.
  index_t begins_behind;
  bool drops_rules = false;
};
/// Makes the data directory of the only member of a new cluster, which others may join.
/// Uses no clock and no randomness.
/// Ensures: after an error or a power cut no member starts from the directory, and the call can be
///          repeated.
/// Errors: those of `inspect_snapshot`; already_exists – something is in the directory;
///         invalid_argument – `begins_behind` is not beyond the snapshot.
[[nodiscard]] absl::Status restore_snapshot(
    raft::file_system& files, const std::string& path, const restored_member& as);
/// As above, with the backup on another file system.
[[nodiscard]] absl::Status restore_snapshot(
    raft::file_system& backups,
    const std::string& path,
    raft::file_system& files,
    const restored_member& as);

}  // namespace atomix::actors
