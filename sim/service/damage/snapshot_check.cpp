// SPDX-License-Identifier: Apache-2.0
#include "sim/service/damage/snapshot_check.hpp"

#include "sim/service/damage/log_damage.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "instrumentation/probe.hpp"
#include "raft/storage/directory/directory_scan.hpp"
#include "raft/storage/directory/identity.hpp"

#include <absl/strings/substitute.h>

namespace atomix::sim {

std::string check_snapshot_files(const disk& media) {
  if (media.was_altered()) return {};
  const uncounted audit;
  const auto copy = media.copy_of_media();
  // Other checks report a directory that cannot be read.
  const auto owner = raft::read_identity(*copy, data_directory).value_or(std::nullopt);
  if (!owner) return {};
  const auto found = raft::scan_directory(*copy, data_directory, *owner, data_files(*copy));
  if (!found.ok()) return {};
  if (!found->snapshots.damaged.empty()) return found->snapshots.damaged.front();
  const index_t begin = found->log.index.start();
  const index_t newest = found->snapshots.newest.id.index;
  const index_t older = found->snapshots.older.id.index;
  // After a snapshot is installed, the log restarts at its index, or briefly one entry earlier.
  const bool is_installed = begin == newest || found->log.is_outdated;
  if (begin <= older || is_installed) return {};
  return absl::Substitute(
      "it could not start without snapshot $0: its log begins after index $1, and its older "
      "snapshot ends at index $2",
      newest.value(),
      begin.value(),
      older.value());
}

}  // namespace atomix::sim
