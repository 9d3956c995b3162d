// SPDX-License-Identifier: Apache-2.0
/// \file Creates a new cluster from a surviving member or a backup: `atomix recover` and
/// `atomix snapshot restore`, also for programs with resource types of their own.
#pragma once

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace atomix {

namespace resources {
class machine_registry;
}  // namespace resources

/// What the surviving member's data directory holds.
struct survivor {
  std::string name;                           ///< of the surviving member
  std::string address;                        ///< empty if the log is of format 1
  std::map<std::string, std::string> others;  ///< addresses of the other members, by name
  std::uint64_t last_term = 0;                ///< of the last entry in its log
  std::uint64_t last_index = 0;               ///< later writes are lost
  std::string cluster_name = {};              ///< as in `replica_options::cluster`
  /// Features that are on, and that this program lacks. It cannot run the recovered member.
  std::vector<std::string> missing_features = {};
  bool is_reserve = false;  ///< it was a reserve member, so its log ends where it became one
  /// What is damaged. The log then ends before the damage, or at the snapshot. Empty: nothing.
  std::string damage = {};
};

/// The settings of `recover`. Only `directory` is required.
struct recovery_options {
  std::string directory;    ///< of a member that is stopped
  std::uint64_t above = 0;  ///< the new log begins above this index at least
  /// As in `replica_options`. Null: only the built-in types.
  std::shared_ptr<const resources::machine_registry> machines;
  std::string address = {};  ///< where others reach the member from now on; empty: as before
  /// True: a damaged log is used up to the damage, see `survivor::damage`. False: it is an error.
  bool accept_damage = false;
};

/// Makes the member the only one of a new cluster, with everything in its log, committed or not.
/// `confirm` is called before anything changes; an error from it cancels the recovery. Returns the
/// index at which the new log begins: fencing tokens and session numbers continue above it.
///
/// Ensures: after an error or a power cut, the directory is unchanged, recovered, or refuses to
///          start until the recovery is repeated.
/// Errors:  not_found – no data directory, or an empty log; failed_precondition – the member is
///          running, or a resource type is unknown or cannot be saved; data_loss – damage.
[[nodiscard]] absl::StatusOr<std::uint64_t> recover(
    const recovery_options& options, const std::function<absl::Status(const survivor&)>& confirm);

/// The settings of `restore`. The first four are required.
struct restore_options {
  std::string backup;     ///< a file from `atomix snapshot save` or `administration::save_snapshot`
  std::string directory;  ///< absent, empty, or left by a restore that failed
  std::string name;       ///< of the only member
  std::string address;    ///< "host:port" where others reach it
  /// The name of the new cluster. Empty: that in the backup, or "atomix" for a backup from before
  /// 0.14.0, which records none.
  std::string cluster = {};
  std::uint64_t above = 0;  ///< the new log begins above this index at least
  /// As in `replica_options`. Null: only the built-in types.
  std::shared_ptr<const resources::machine_registry> machines = nullptr;
  /// True: every resource is loaded first as a check, which takes as much memory as a replica.
  /// False: another program will run the member, so only the checksums are checked.
  bool check_machines = true;
  bool drop_rules = false;  ///< the new cluster has no access rules
};

/// Makes the data directory of the only member of a new cluster. Call it on one host only; the
/// other members join. Returns the index at which the new log begins.
///
/// Ensures: after an error or a power cut no member starts from the directory, and the call can be
///          repeated.
/// Errors:  invalid_argument – an option; failed_precondition – this program lacks a type or
///          version of the backup, or describes a state in another way; data_loss – damage;
///          already_exists – something is in the directory.
[[nodiscard]] absl::StatusOr<std::uint64_t> restore(const restore_options& options);

}  // namespace atomix
