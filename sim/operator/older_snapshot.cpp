// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/older_snapshot.hpp"

#include "sim/disk/whole_files.hpp"

#include "raft/storage/snapshot_file.hpp"

#include <absl/strings/str_cat.h>

#include <string>

namespace atomix::sim {
namespace {

raft::entry_id end_of_log(const raft::recovered_state& log) {
  return log.entries.empty() ? log.start.id : log.entries.back().id;
}

/// Returns a description; empty if the replica needs that snapshot, as after installing it. The
/// cluster's audit of snapshots checks that it may need it.
std::string damage_newest_snapshot(disk& media, prng chance) {
  const auto before = recover_copy(media, nullptr);
  if (!before.ok() || before->is_outdated || before->recovered.start.id.index.is_none()) return {};
  const std::string name = raft::snapshot_name(before->recovered.start.id.index);
  const std::string intact = read_data_file(*media.copy_of_media(), name);
  std::string damaged = intact;
  const std::string how = alter_bytes(damaged, damaged.size(), chance);
  const auto trial = media.copy_of_media();
  trial->overwrite(data_path(name), 0, damaged);
  const auto after = recover_copy(*trial, nullptr);
  if (damaged == intact || !after.ok()
      || end_of_log(after->recovered) != end_of_log(before->recovered))
    return {};
  media.overwrite(data_path(name), 0, damaged);
  return absl::StrCat("restarts with ", how, " of ", name);
}

}  // namespace

void restart_from_older_snapshot(operator_context& context, const fault& f) {
  cluster& c = context.cluster;
  const std::size_t replica = f.target % c.replicas();
  const auto can_act = [&c, replica] {
    return c.is_running(replica) && !c.is_put_back(replica)
           && !raft::snapshots_among(data_files(c.disk_of(replica))).empty();
  };
  context.when(can_act, f.start + f.duration, [&context, &c, replica, f] {
    c.end(replica, ending::power_loss);
    const std::string words = damage_newest_snapshot(c.disk_of(replica), prng{f.start + f.detail});
    c.start_again(replica);
    const bool has_started = c.actors_of(replica) != nullptr;
    if (words.empty()) return;
    context.announce(
        f, {{c.host_of_replica(replica)}, words}, [has_started] { return has_started; });
  });
}

}  // namespace atomix::sim
