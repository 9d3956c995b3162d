// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/mistakes/damaged_files.hpp"

#include "sim/world/plans/fault_details.hpp"
#include "sim/world/plans/partition_shapes.hpp"

namespace atomix::sim {
namespace {

constexpr sim_duration time_to_repair = 40 * second;
constexpr sim_duration time_to_shut_down = time_to_hand_over + 2 * time_to_stop;

}  // namespace

bool damaged_files::can_all_rejoin() const {
  const cluster& c = context_.cluster;
  for (std::size_t i = 0; i < c.replicas(); ++i)
    if (!c.can_rejoin(i) || c.is_old(i)) return false;
  return true;
}

void damaged_files::restart_if_running(std::size_t replica, ending how) {
  if (!context_.cluster.is_running(replica)) return;
  context_.cluster.end(replica, how);
  context_.faults.restart(replica, 0);
}

void damaged_files::begin(const fault& f) {
  cluster& c = context_.cluster;
  last_ = f;
  changes_bytes_ = changes_bytes_ || f.kind == fault_kind::damaged_file;
  const auto can_act = [this] {
    return can_all_rejoin() && context_.is_settled() && !context_.faults.is_healed();
  };
  context_.when(can_act, f.start + f.duration / 2, [this, &c, f] {
    prng rng{f.start ^ (f.group << 16U) ^ f.detail};
    const std::size_t first = rng.chance(1, 3) ? c.leader().value_or(f.target) : f.target;
    if (rng.chance(1, 3)) return damage_in_partition(first % c.replicas(), f, rng);
    const std::uint64_t count = rng.between(1, (c.replicas() - 1) / 2);
    for (std::size_t i = 0; i < count; ++i)
      damage((first + i) % c.replicas(), f, rng.fork());
  });
}

void damaged_files::damage_in_partition(std::size_t apart, const fault& f, prng rng) {
  cluster& c = context_.cluster;
  const bool others_restart = rng.chance(1, 2);
  const sim_time now = context_.world.now();
  const sim_time end = others_restart ? f.start + f.duration : now + f.duration / 2;
  const fault cut = f.with_duration(others_restart ? (end - now) * 3 / 4 : end - now);
  context_.faults.partition(cut, pairs_around(c.host_of_replica(apart), context_.faults.hosts()));
  c.reserve_damage(true);
  context_.world.after(end - now, process_id{}, [&c] { c.reserve_damage(false); });
  if (!others_restart) return damage_after_each_repair(apart, f, end, rng);
  context_.faults.schedule(cut.duration / 4, [this, &c, apart] {
    for (std::size_t i = 0; i < c.replicas(); ++i)
      if (i != apart) restart_if_running(i, ending::killed);
  });
  const absence missed{apart, c.properties().committed(), end};
  context_.faults.schedule(cut.duration, [=, this] { damage_on_return(missed, f, rng); });
}

// The scrubber is quick here, so the damage comes between the leader's first word and its entries.
void damaged_files::damage_on_return(const absence& missed, const fault& f, prng rng) {
  const cluster& c = context_.cluster;
  if (context_.world.now() >= missed.until) return;
  const std::optional<std::size_t> leader = c.leader();
  const auto known_leader = [&c](std::size_t replica) {
    return c.actors_of(replica) == nullptr ? node_id{} : c.actors_of(replica)->view().raft.leader;
  };
  if (!leader || known_leader(missed.replica) != known_leader(*leader)) {
    return context_.faults.schedule(
        200 * microsecond, [=, this] { damage_on_return(missed, f, rng); });
  }
  if (*leader == missed.replica) return;
  const bool is_loss = f.kind == fault_kind::lost_file;
  for (std::uint64_t left = is_loss ? 1 : rng.between(1, 24); left > 0; --left)
    corrupt(*leader, f, corruption_place::recovered_entry, rng.fork(), missed.after);
}

void damaged_files::damage_after_each_repair(
    std::size_t replica, const fault& f, sim_time end, prng rng) {
  const cluster& c = context_.cluster;
  if (context_.world.now() >= end || context_.faults.is_healed()) return;
  if (c.is_running(replica) && !c.is_repairing(replica)) {
    const prng own = rng.fork();
    corrupt(
        replica,
        f,
        rng.chance(1, 2) ? corruption_place::any_file : corruption_place::newest_snapshot,
        own);
  }
  context_.faults.schedule(
      50 * millisecond, [=, this] { damage_after_each_repair(replica, f, end, rng); });
}

// A replica without its identity takes its directory for deleted, and waits for the operator.
void damaged_files::lose_file(std::size_t replica, const fault& f, prng rng) {
  cluster& c = context_.cluster;
  const auto loss = c.lose_file(replica, rng);
  if (!loss) return;
  context_.announce(f, {{c.host_of_replica(replica)}, loss->words}, [] { return true; });
  if (!loss->path.ends_with("/identity")) return;
  context_.world.after(f.duration / 2, process_id{}, [this, replica] {
    restart_if_running(replica, ending::killed);
  });
}

void damaged_files::corrupt(
    std::size_t replica, const fault& f, corruption_place where, prng rng, index_t after) {
  if (f.kind == fault_kind::lost_file) return lose_file(replica, f, rng);
  cluster& c = context_.cluster;
  const std::string words = c.corrupt_file(replica, where, rng, after);
  if (words.empty()) return;
  context_.announce(
      f, {{c.host_of_replica(replica)}, "has " + words}, [is_harmful = c.is_repairing(replica)] {
        return is_harmful;
      });
}

void damaged_files::damage(std::size_t replica, const fault& f, prng rng) {
  cluster& c = context_.cluster;
  const ending how = rng.chance(1, 2) ? ending::killed : ending::power_loss;
  const sim_duration soon = rng.below(f.duration / 4 + 1);
  const std::uint64_t moment = rng.below(6);
  const auto corrupt_entry = [=, this, &c] {
    c.reserve_damage(false);
    corrupt(replica, f, corruption_place::recovered_entry, rng);
  };
  corruption_place where = corruption_place::any_file;
  switch (moment) {
    case 0:  // while it runs
      return corrupt(replica, f, where, rng);
    case 1:  // while it runs, and then it crashes
      if (rng.chance(1, 4)) where = corruption_place::last_record;
      corrupt(replica, f, where, rng);
      return context_.faults.schedule(soon, [=, this] { restart_if_running(replica, how); });
    case 2:  // while it is down
      c.end(replica, how);
      corrupt(replica, f, where, rng);
      return context_.faults.restart(replica, soon);
    case 3:  // after an orderly stop
      c.end(replica, ending::stopped);
      c.reserve_damage(true);
      return context_.world.after(time_to_shut_down, process_id{}, [=, this, &c] {
        c.reserve_damage(false);
        corrupt(replica, f, corruption_place::last_record, rng);
        context_.faults.restart(replica, 0);
      });
    default:  // after a start, when its entries map the files
      c.end(replica, ending::killed);
      c.start_again(replica);
      c.reserve_damage(true);
      return context_.world.after(rng.chance(1, 2) ? 0 : soon, process_id{}, corrupt_entry);
  }
}

void damaged_files::await_repair() {
  // A member that takes no snapshots needs all others for its repair.
  if (last_ || (context_.faults.are_all_in_core() && can_all_rejoin())) await_each_replica();
  if (!last_) return;
  const cluster& c = context_.cluster;
  if (!changes_bytes_ || context_.world.halted()) return;
  prng rng{last_->start + last_->detail};
  const std::size_t replica = rng.below(c.replicas());
  if (!can_all_rejoin() || !context_.is_settled() || !c.is_running(replica)) return;
  fault at_rest = last_->with_duration(400 * millisecond);
  at_rest.kind = fault_kind::damaged_file;
  const corruption_place where =
      rng.chance(1, 2) ? corruption_place::any_file : corruption_place::newest_snapshot;
  corrupt(replica, at_rest, where, rng);
  await_each_replica();
}

void damaged_files::await_each_replica() {
  cluster& c = context_.cluster;
  for (std::size_t i = 0; i < c.replicas(); ++i) {
    if (!context_.wait_until([&c, i] { return !c.is_repairing(i); }, time_to_repair))
      context_.report("damage is mended", "still has a damaged file", c.host_of(i).name());
  }
}

void damaged_files::damage_all() {
  if (!last_ || !changes_bytes_ || !is_first_variant(*last_)) return;
  cluster& c = context_.cluster;
  c.allow_stops_for_damage();
  prng rng{last_->start ^ last_->detail};
  fault each = last_->with_duration(400 * millisecond);
  each.kind = fault_kind::damaged_file;
  for (std::size_t round = 0; round < 2 * c.replicas() && !context_.world.halted(); ++round) {
    const prng own = rng.fork();
    damage(rng.below(c.replicas()), each, own);
    context_.open_session(500);
    context_.wait(rng.below(200) * millisecond);
  }
  context_.wait(2 * second);
}

}  // namespace atomix::sim
