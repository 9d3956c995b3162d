// SPDX-License-Identifier: Apache-2.0
/// \file The last resort after a majority of the members is lost for good: `atomix recover`.
#pragma once

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

namespace atomix {

namespace resources {
class machine_registry;
}  // namespace resources

/// What the surviving member's data directory holds.
struct survivor {
  std::string name;
  std::string address;                        ///< empty if the log is of format 1
  std::map<std::string, std::string> others;  ///< addresses of the other members, by name
  std::uint64_t last_term = 0;
  std::uint64_t last_index = 0;  ///< later writes are lost
  std::string cluster_name = {};
};

struct recovery_options {
  std::string directory;    ///< of a member that is stopped
  std::uint64_t above = 0;  ///< the new log begins above this number at least
  /// As in `replica_options`. Null: the catalog.
  std::shared_ptr<const resources::machine_registry> machines;
  std::string address = {};  ///< where others reach the member from now on; empty: as before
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

}  // namespace atomix
