// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/mistakes/older_snapshot.hpp"

#include "sim/service/damage/whole_files.hpp"

#include "raft/storage/snapshots/snapshot_file.hpp"

#include <string>

namespace atomix::sim {

void restart_from_older_snapshot(operator_context& context, const fault& f) {
  cluster& c = context.cluster;
  const std::size_t replica = f.target % c.replicas();
  const auto can_act = [&c, replica] {
    return c.is_running(replica) && !c.is_put_back(replica) && !c.is_repairing(replica)
           && !raft::snapshots_among(data_files(c.disk_of(replica))).empty();
  };
  context.when(can_act, f.start + f.duration, [&context, &c, replica, f] {
    c.end(replica, ending::power_loss);
    const std::string words = context.damage_snapshot_of(replica, prng{f.start + f.detail});
    c.start_again(replica);
    const bool has_started = c.actors_of(replica) != nullptr;
    if (words.empty()) return;
    context.announce(f, {{c.host_of_replica(replica)}, "restarts with " + words}, [has_started] {
      return has_started;
    });
  });
}

}  // namespace atomix::sim
