// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/start/life_setup.hpp"

#include "sim/guest/files/disk_trees.hpp"
#include "sim/guest/roles/network/guest_network.hpp"
#include "sim/guest/roles/start/first_files.hpp"
#include "sim/guest/roles/start/node_setup.hpp"
#include "sim/world/engine/random_delay.hpp"

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

shared_disks& shared_disks_of(const sim::guest_link& link) {
  auto& all = link.stage.shared<std::optional<shared_disks>>();
  return all ? *all : all.emplace(link.parts.world.rng_for("shared volumes"), link.disk.model());
}

std::vector<shared_disk*> shared_volumes_of(
    const role_settings& role, const sim::guest_link& link) {
  std::vector<shared_disk*> all;
  for (const auto& [path, mount] : role.options.mounts)
    if (!mount.shared.empty()) all.push_back(&shared_disks_of(link).of(mount.shared));
  return all;
}

// First files that nobody syncs would hide each deeper bug. Some runs still look for those.
void sync_after_setup(const sim::guest_link& link, const std::vector<shared_disk*>& volumes) {
  sim::world& world = link.parts.world;
  if (!world.rng_for("sync after setup").chance(1, 8)) {
    for (shared_disk* const each : volumes)
      sync_disk(each->media());
    return sync_disk(link.disk.media());
  }
  link.parts.system.on_end_of_guest({{{"disks not synced after the setup", 1}}, {}, {}});
  world.remark(
      sim::trace_kind::fault,
      "the disk of " + link.stage.nodes()[link.node].name + " is not synced after the setup");
}

}  // namespace

life_setup::life_setup(const guest_judge::subject& of, sim::process_environment& clocks)
    : of_(of), clocks_(clocks) {
  if (!of_.role.options.sync_after_setup) return;
  link_.stage.before_faults(
      link_.node, std::bind_front(sync_after_setup, link_, shared_volumes_of(of_.role, link_)));
}

// Syncs are fast until the guest is ready, because some programs make hundreds at their start.
moment life_setup::draw_sync_time() {
  const auto mean = static_cast<sim::sim_duration>(of_.log.is_ready() ? rules_.mean_sync_time : 0);
  return static_cast<moment>(
      link_.disk.draw_sync_time() + sim::draw_exponential(of_.node.random(), mean));
}

disk_user life_setup::user_of_shared() const {
  const auto show = [&clocks = clocks_, link = link_](std::string call) {
    clocks.in_order([link, call = std::move(call)] {
      link.parts.world.remark(sim::trace_kind::disk, call, link.process);
    });
  };
  return {
      link_.node,
      [&world = link_.parts.world] { return world.now_for_actor(); },
      [&disk = link_.disk, show = std::function<void(std::string)>{show}](
          const sim::file_call& call) { disk.on_call(call, sim::node_disk::thread::own, show); }};
}

void life_setup::cut_power_of_shared_volumes() const {
  const disk_user user{link_.node, [&world = link_.parts.world] { return world.now(); }};
  for (shared_disk* const each : shared_volumes_of(of_.role, link_))
    if (each->cut_power_of(user)) link_.disk.note_loss(each->media());
}

kernel_setup life_setup::for_next_start() {
  kernel_setup setup = setup_of(of_.role, link_.stage.nodes(), link_.node);
  setup.rules = rules_;
  if (link_.stage.is_upgraded(link_.node)) {
    setup.command = of_.role.options.upgrade;
    of_.log.tail().add("(it starts with the command of its upgrade)");
  }
  setup.network = &guest_network::of(link_).stack_of(link_.node);
  setup.disk = &link_.disk.media();
  setup.disk_calls = &of_.node.files();
  setup.scratch = link_.disk.scratch();
  setup.shared = &shared_disks_of(link_);
  setup.user_of_shared = user_of_shared();
  load_temporary_and_shared_files(setup);
  if (ids_.scratch.expired()) ids_ = {setup.scratch};
  setup.last_id = ids_.last;
  setup.draw_sync_time = std::bind_front(&life_setup::draw_sync_time, this);
  setup.before_sync = std::bind_front(&sim::node_disk::excuse_next_sync, &link_.disk);
  setup.rng = of_.node.random().fork();
  setup.monotonic = [this] {
    return static_cast<moment>(clocks_.monotonic_ns());
  };
  setup.day_ahead = [this, shift = shift_of_date(of_.role)] {
    return static_cast<moment>(clocks_.time_of_day_ns() - clocks_.monotonic_ns()) + shift;
  };
  setup.has_faults = [&stage = link_.stage] {
    return stage.shared<sim::fault_history>().have_faults_begun() && !stage.calm_since();
  };
  return setup;
}

}  // namespace atomix::guest
