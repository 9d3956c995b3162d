// SPDX-License-Identifier: Apache-2.0
#include "sim/world/nodes/user_processes.hpp"

#include "sim/world/recording/recorder.hpp"

#include <utility>

namespace atomix::sim {

user_processes::user_processes(const process_parts& parts, std::span<const user_node> nodes)
    : parts_(parts),
      scope_(parts.world),
      shared_{{parts.world, parts.network.paths()}, guest_stage{nodes}} {}

user_processes::~user_processes() {
  for (simulated_host* box : watched_)
    box->watch(nullptr);
}

// Each process on a host gets its own port.
void user_processes::add(const process_program& program, simulated_host& box, session_opener open) {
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
          std::move(open),
          self,
          program.is_role ? std::optional{own_hosts_.size() - 1} : std::nullopt});
  watched_.push_back(&box);
  box.watch([this, &box](host_event what) {
    if (is_stopped_ && what == host_event::started) return;
    for (user_process* one : on(bit_of(box.host())))
      one->on_host_event(what);
  });
}

void user_processes::add_node(
    const user_node& node, const process_program& program, session_opener open) {
  simulated_host& box = own_hosts_.emplace_back(
      parts_.world, parts_.network, node.name, node.name, parts_.hardware.drift_ppm);
  parts_.network.paths().set_apart(box.host());
  if (recorder* const record = parts_.world.recording()) record->add_node(node.name);
  add(program, box, std::move(open));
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
