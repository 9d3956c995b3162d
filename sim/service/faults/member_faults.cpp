// SPDX-License-Identifier: Apache-2.0
#include "sim/service/faults/member_faults.hpp"

#include "sim/world/plans/fault_details.hpp"

namespace atomix::sim {

/// Returns the first replica from `first` on whose loss leaves a majority in the core.
std::optional<std::size_t> member_faults::expendable(std::size_t first) const {
  const std::size_t count = cluster_.replicas();
  // A damaged member is replaced, and a scenario that was written by hand may change members too.
  const raft::configuration& now = cluster_.properties().committed_under();
  if (!now.outgoing.empty()) return std::nullopt;
  const auto counts = [&](std::size_t replica) {
    const bool votes = now.voters.empty() || now.voters.contains(cluster_.number_of(replica));
    return votes && actions_.in_core(replica) && !cluster_.is_leaving(replica)
           && !cluster_.is_repairing(replica);
  };
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t candidate = (first % count + i) % count;
    std::size_t gone = 0;
    for (std::size_t other = 0; other < count; ++other) {
      if (!counts(other) || other == candidate) ++gone;
    }
    if (gone <= (count - 1) / 2 && !cluster_.all_clients().depends_on(candidate)) return candidate;
  }
  return std::nullopt;
}

/// Temporary damage may hit a majority. But it can cost a member its vote, as any damage does, so
/// all others must come back.
std::optional<std::size_t> member_faults::target_of_damage(const fault& f) const {
  bool may_hit_any = is_damage_temporary(f) && actions_.are_all_in_core();
  for (std::size_t i = 0; i < cluster_.replicas(); ++i)
    may_hit_any = may_hit_any && !cluster_.has_lasting_damage(i);
  return may_hit_any ? actions_.replica_of(f) : expendable(f.target);
}

/// Damages the log while the host is off, or while it runs. A running replica finds the damage
/// when it scrubs or reads the log, or when it is restarted at the end of the fault.
void member_faults::damage_log(const fault& f, damage_kind how) {
  const auto found = target_of_damage(f);
  if (!found || !cluster_.is_running(*found) || cluster_.is_repairing(*found)) return;
  const std::size_t replica = *found;
  const bool keeps_running = damages_while_running(f);
  if (!keeps_running) cluster_.end(replica, ending::power_loss);
  const bool is_temporary = is_damage_temporary(f);
  const permanence lasts = is_temporary ? permanence::temporary : permanence::permanent;
  const auto words = cluster_.damage_log(replica, how, prng{(f.group << 16U) ^ f.detail}, lasts);
  if (words) {
    const condition refused = has_changed(cluster_.disk_of(replica).counts().reads_refused);
    actions_.effects().open(f.kind, [=, this] {
      if (is_temporary) return refused();
      return cluster_.is_lost(replica) || !cluster_.has_lasting_damage(replica);
    });
    actions_.describe(f, replica, "has a damaged log: " + *words);
  }
  if (!keeps_running) actions_.restart(replica, 0);
  if (!words) return;
  world_.after(f.duration, process_id{}, [this, replica, keeps_running] {
    cluster_.repair_log(replica);
    if (!keeps_running || actions_.is_healed()) return;
    cluster_.end(replica, ending::killed);
    actions_.restart(replica, 0);
  });
}

/// It may hit a majority, and cost each of them its vote. So no other member may be missing.
void member_faults::fail_reads(const fault& f) {
  if (!actions_.are_all_in_core() || (cluster_.replicas() >= 3 && !cluster_.can_spare_one()))
    return;
  for (const host_id each : hosts_in(f.group & bits_of(0, cluster_.replicas())))
    actions_.harm_disk(f, f.kind, each, cluster_.disk_of(each), cluster_.manner_of(each));
}

void member_faults::lose_disk(const fault& f) {
  // Prefer the leader, because the loss of a follower changes little.
  const auto found = expendable(cluster_.leader().value_or(f.target));
  if (!found || cluster_.is_lost(*found)) return;
  actions_.effects().count_fired(f.kind);
  actions_.describe(f.with_duration(permanently), *found, "is lost permanently, with its disk");
  actions_.end_replica(f.kind, *found, ending::power_loss);
  cluster_.lose(*found);
}

void member_faults::empty_disk(const fault& f) {
  const std::size_t replica = actions_.replica_of(f);
  if (!cluster_.is_running(replica) || !cluster_.can_spare_one()) return;
  actions_.effects().open(f.kind, [this] { return cluster_.can_spare_one(); });
  actions_.describe(f, replica, "comes back later with an empty disk");
  cluster_.end(replica, ending::power_loss);
  cluster_.empty_disk(replica);
  actions_.restart(replica, f.duration);
}

void member_faults::move_member(const fault& f) {
  const std::size_t replica = actions_.replica_of(f);
  if (!cluster_.is_running(replica) || !cluster_.may_move(replica)) return;
  actions_.effects().open(f.kind, [this, replica] { return cluster_.is_running(replica); });
  actions_.describe(f, replica, "comes back later at another address");
  cluster_.end(replica, ending::killed);
  cluster_.move(replica);
  actions_.restart(replica, f.duration);
}

}  // namespace atomix::sim
