// SPDX-License-Identifier: Apache-2.0
#include "sim/service/damage/snapshot_damage.hpp"

#include "sim/service/damage/log_damage.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "instrumentation/probe.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>

#include <vector>

namespace atomix::sim {
namespace {

/// Returns the indexes of the undamaged snapshots, the newest first.
std::vector<index_t> intact_snapshots(disk& media) {
  const uncounted audit;
  std::vector<index_t> found = raft::snapshots_among(data_files(media));
  std::erase_if(found, [&media](index_t index) {
    return !raft::check_snapshot(media, data_path(raft::snapshot_name(index))).ok();
  });
  return found;
}

}  // namespace

std::string damage_newest_snapshot(disk& media, prng rng) {
  const auto copy = media.copy_of_media();
  const std::vector<index_t> snapshots = intact_snapshots(*copy);
  // Other checks report a log that cannot be read.
  const auto log = recover_copy(media);
  if (snapshots.empty() || !log.ok()) return {};
  // A snapshot that was just installed has no fallback. `check_snapshot_files` checks that all
  // others have one.
  const index_t fallback = snapshots.size() > 1 ? snapshots[1] : index_t{};
  if (log->is_outdated || log->index.start() > fallback) return {};
  const std::string name = raft::snapshot_name(snapshots.front());
  const std::string intact = read_data_file(*copy, name);
  std::string damaged = intact;
  const std::string how = alter_bytes(damaged, damaged.size(), rng);
  if (damaged == intact) return {};
  media.overwrite(data_path(name), 0, damaged);
  return absl::StrCat(how, " of ", name);
}

}  // namespace atomix::sim
