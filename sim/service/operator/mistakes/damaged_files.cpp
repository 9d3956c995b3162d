// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/mistakes/damaged_files.hpp"

#include "sim/world/plans/fault_details.hpp"

namespace atomix::sim {
namespace {

constexpr sim_duration time_to_mend = 40 * second;
constexpr sim_duration time_to_shut_down = time_to_hand_over + 2 * time_to_stop;

}  // namespace

void damaged_files::begin(const fault& f) {
  cluster& c = context_.cluster;
  if (!c.options().mends()) return;
  last_ = f;
  const auto can_act = [this, &c] {
    for (std::size_t i = 0; i < c.replicas(); ++i)
      if (!c.can_rejoin(i) || c.is_old(i)) return false;
    return context_.is_settled() && !context_.faults.is_healed();
  };
  context_.when(can_act, f.start + f.duration / 2, [this, &c, f] {
    prng chance{f.start ^ (f.group << 16U) ^ f.detail};
    const std::size_t first = chance.chance(1, 3) ? c.leader().value_or(f.target) : f.target;
    const std::uint64_t count = chance.between(1, (c.replicas() - 1) / 2);
    for (std::size_t i = 0; i < count; ++i)
      damage((first + i) % c.replicas(), f, chance.fork());
  });
}

void damaged_files::rot(std::size_t replica, const fault& f, rot_place where, prng chance) {
  cluster& c = context_.cluster;
  const std::string words = c.rot_file(replica, where, chance);
  if (words.empty()) return;
  context_.announce(
      f, {{c.host_of_replica(replica)}, "has " + words}, [is_harmful = c.is_mending(replica)] {
        return is_harmful;
      });
}

void damaged_files::damage(std::size_t replica, const fault& f, prng chance) {
  cluster& c = context_.cluster;
  const ending how = chance.chance(1, 2) ? ending::killed : ending::power_loss;
  const sim_duration soon = chance.below(f.duration / 4 + 1);
  switch (chance.below(6)) {
    case 0:  // while it runs
      return rot(replica, f, rot_place::any_file, chance);
    case 1:  // while it runs, and then it crashes
      rot(replica, f, chance.chance(1, 4) ? rot_place::last_record : rot_place::any_file, chance);
      return context_.faults.schedule(soon, [this, &c, replica, how] {
        if (!c.is_running(replica)) return;
        c.end(replica, how);
        context_.faults.restart(replica, 0);
      });
    case 2:  // while it is down
      c.end(replica, how);
      rot(replica, f, rot_place::any_file, chance);
      return context_.faults.restart(replica, soon);
    case 3:  // after an orderly stop
      c.end(replica, ending::stopped);
      c.reserve_damage(true);
      return context_.world.after(time_to_shut_down, process_id{}, [=, this, &c] {
        c.reserve_damage(false);
        rot(replica, f, rot_place::last_record, chance);
        context_.faults.restart(replica, 0);
      });
    default:  // after a start, when its entries map the files
      c.end(replica, ending::killed);
      c.start_again(replica);
      c.reserve_damage(true);
      return context_.world.after(chance.chance(1, 2) ? 0 : soon, process_id{}, [=, this, &c] {
        c.reserve_damage(false);
        rot(replica, f, rot_place::recovered_entry, chance);
      });
  }
}

void damaged_files::await_mending() {
  if (!last_) return;
  cluster& c = context_.cluster;
  for (std::size_t i = 0; i < c.replicas(); ++i) {
    if (!context_.wait_until([&c, i] { return !c.is_mending(i); }, time_to_mend))
      context_.report("damage is mended", "still has a damaged file", c.computer_of(i).name());
  }
}

void damaged_files::damage_all() {
  if (!last_ || !is_first_variant(*last_)) return;
  cluster& c = context_.cluster;
  c.allow_stops_for_damage();
  prng chance{last_->start ^ last_->detail};
  for (std::size_t round = 0; round < 2 * c.replicas() && !context_.world.halted(); ++round) {
    damage(chance.below(c.replicas()), last_->with_duration(400 * millisecond), chance.fork());
    context_.open_session(500);
    context_.wait(chance.below(200) * millisecond);
  }
  context_.wait(2 * second);
}

}  // namespace atomix::sim
