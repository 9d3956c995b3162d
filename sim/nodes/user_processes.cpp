// SPDX-License-Identifier: Apache-2.0
#include "sim/nodes/user_processes.hpp"

#include "sim/recording/recorder.hpp"

#include <algorithm>

namespace atomix::sim {

user_processes::user_processes(const process_parts& parts, std::span<const user_node> nodes)
    : parts_(parts),
      scope_(parts.world),
      shared_{{parts.world, parts.network.paths()}, guest_stage{nodes}} {
  cluster& c = parts.cluster;
  const std::vector<process_program> programs = parts.system.processes();
  for (const process_program& program : programs) {
    for (std::size_t i = 0; program.embeds_replica && i < c.replicas(); ++i)
      add(program, c.computer_of(i), c.clients() + i);
    for (std::size_t i = 0; !program.embeds_replica && !program.is_role && i < c.clients(); ++i)
      add(program, c.all_clients().computer_of(i), i);
  }
  const bool embeds_replicas = std::ranges::any_of(programs, &process_program::embeds_replica);
  std::size_t caller = c.clients() + (embeds_replicas ? c.replicas() : 0);
  for (const user_node& node : nodes) {
    const auto program = std::ranges::find_if(
        programs, [&node](const process_program& p) { return p.is_role && p.name == node.role; });
    ATOMIX_CHECK(
        program != programs.end(), "a plan is played with the experiment it was drawn for");
    add_node(node, *program, caller++);
  }
}

user_processes::~user_processes() {
  for (computer* box : watched_)
    box->watch(nullptr);
}

// Each process on a computer gets its own port.
void user_processes::add(const process_program& program, computer& box, std::size_t caller) {
  constexpr std::size_t first_port = 7000;
  const auto port = static_cast<std::uint16_t>(first_port + on(bit_of(box.host())).size());
  const net::address address{parts_.network.paths().name_of(box.host()), port};
  const node_address self{box.name(), program.name, address.to_string()};
  shared_.hosts->push_back(self);
  all_.emplace_back(
      parts_,
      shared_,
      program,
      process_place{
          box,
          caller,
          self,
          program.is_role ? std::optional{own_computers_.size() - 1} : std::nullopt});
  watched_.push_back(&box);
  box.watch([this, &box](computer_event what) {
    if (is_stopped_ && what == computer_event::started) return;
    for (user_process* one : on(bit_of(box.host())))
      one->on_computer_event(what);
  });
}

void user_processes::add_node(
    const user_node& node, const process_program& program, std::size_t caller) {
  computer& box = own_computers_.emplace_back(
      parts_.world, parts_.network, node.name, node.name, parts_.cluster.options().drift_ppm);
  parts_.network.paths().set_apart(box.host());
  if (recorder* const record = parts_.world.recording()) record->add_node(node.name);
  add(program, box, caller);
}

std::vector<user_process*> user_processes::on(std::uint64_t hosts) {
  std::vector<user_process*> found;
  for (user_process& one : all_)
    if ((hosts & bit_of(one.host())) != 0) found.push_back(&one);
  return found;
}

crash_counts user_processes::crashes() {
  crash_counts sum;
  for (user_process& one : all_) {
    const crash_counts& own = one.storage().crashes();
    sum = {sum.all + own.all, sum.in_calls + own.in_calls, sum.lossy + own.lossy};
  }
  return sum;
}

void user_processes::start() {
  for (user_process& one : all_)
    if (!one.program().embeds_replica && !one.program().after_faults) one.start();
}

void user_processes::heal() {
  shared_.guests.end_faults(parts_.world.now());
  for (user_process& one : all_) {
    one.heal();
    if (one.program().after_faults) one.start();
  }
}

void user_processes::stop() {
  is_stopped_ = true;
  for (user_process& one : all_) {
    one.health().on_last_stop();
    one.end(ending::stopped);
  }
}

std::string user_processes::unsettled() const {
  for (const user_process& one : all_)
    if (is_stopped_ ? one.is_running() : !one.is_settled()) return one.name();
  return {};
}

}  // namespace atomix::sim
