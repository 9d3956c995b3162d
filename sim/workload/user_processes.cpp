// SPDX-License-Identifier: Apache-2.0
#include "sim/workload/user_processes.hpp"

#include "sim/workload/user_process.hpp"

namespace atomix::sim {
namespace {

struct process_fault {
  const char* words;
  fault_kind kind;
  fault_kind of_replica;  // that does the same
  std::optional<ending> ends = {};
};

constexpr process_fault process_faults[] = {
    {"killed", fault_kind::process_killed, fault_kind::killed, ending::killed},
    {"stopped", fault_kind::process_stopped, fault_kind::stopped, ending::stopped},
    {"loses power", fault_kind::process_power_loss, fault_kind::power_loss, ending::power_loss},
    {"will fail its next sync", fault_kind::process_failed_sync, fault_kind::failed_sync},
    {"will fail its next write", fault_kind::process_failed_write, fault_kind::failed_write},
    {"has a full disk", fault_kind::process_full_disk, fault_kind::full_disk},
    {"has a slow disk", fault_kind::process_slow_disk, fault_kind::slow_disk},
};

void heal_disk(user_process& one) {
  one.media().forget_faults();
  one.manner().slower = 1;
}

}  // namespace

user_processes::user_processes(const process_parts& parts, fault_actions& faults)
    : parts_(parts), faults_(faults) {
  cluster& c = parts.cluster;
  for (const process_program& program : parts.system.processes()) {
    for (std::size_t i = 0; program.embeds_replica && i < c.replicas(); ++i)
      add(program, c.machine_of(i), c.clients() + i);
    for (std::size_t i = 0; !program.embeds_replica && i < c.clients(); ++i)
      add(program, c.all_clients().machine_of(i), i);
  }
}

user_processes::~user_processes() {
  for (const auto& [host, one] : all_)
    host->watch(nullptr);
}

void user_processes::add(const process_program& program, machine& host, std::size_t client) {
  all_.emplace_back(&host, std::make_unique<user_process>(parts_, program, host, client));
  host.watch([this, &host](machine_event what) {
    if (is_stopped_ && what == machine_event::started) return;
    for (const auto& [at, one] : all_)
      if (at == &host) one->on_machine(what);
  });
}

void user_processes::start() {
  for (const auto& [host, one] : all_)
    if (host->is_running()) one->start();
}

void user_processes::on_fault(const fault& f) {
  const auto* const known = std::ranges::find_if(process_faults, [&f](const process_fault& p) {
    return p.kind == f.kind || (p.of_replica == f.kind && !p.ends);
  });
  if (known == std::end(process_faults)) return;
  const cluster& c = parts_.cluster;
  const host_id target = needs_processes(f.kind) ? c.host_of_client(f.target % c.clients())
                                                 : c.host_of_replica(faults_.replica_of(f));
  fault of_disk = f;
  of_disk.kind = known->of_replica;
  bool has_hit = false;
  for (const auto& [host, one] : all_) {
    if (host->host() != target) continue;
    if (!std::exchange(has_hit, true) && needs_processes(f.kind)) {
      faults_.effects().count_fired(f.kind);
      faults_.describe(to_string(f.kind), f.duration, {{target}, known->words});
    }
    known->ends ? take_down(*one, *known->ends, f) : harm_disk(*one, of_disk);
  }
}

// Half of the crashes wait for the disk to be busy: a random moment would hardly ever be one.
void user_processes::take_down(user_process& one, ending how, const fault& f) {
  const auto end = [this, &one, how] {
    if (down_[&one] != 0) one.end(how);
  };
  ++down_[&one];
  faults_.schedule(f.duration, [this, &one] {
    one.manner().on_job = nullptr;
    if (--down_[&one] == 0) one.start();
  });
  if (f.detail % 2 == 0 || how == ending::stopped) return end();
  one.manner().on_job = [this, end] {
    faults_.schedule(10 * microsecond, end);
  };
  faults_.schedule(f.duration / 2, end);
}

void user_processes::harm_disk(user_process& one, const fault& f) {
  const absl::Status error = absl::InternalError("The device reports an error.");
  if (f.kind == fault_kind::failed_sync) one.media().fail_next_sync(error);
  if (f.kind == fault_kind::failed_write) one.media().fail_next_write(error);
  if (f.kind == fault_kind::full_disk) one.media().space_bytes(one.media().used_bytes());
  if (f.kind == fault_kind::slow_disk) one.manner().slower = 4 + f.detail * f.detail / 4;
  faults_.schedule(f.duration, [&one] { heal_disk(one); });
}

void user_processes::heal() {
  for (const auto& [host, one] : all_) {
    heal_disk(*one);
    one->health().on_healed();
    if (std::exchange(down_[one.get()], 0) != 0) one->start();
  }
}

void user_processes::stop() {
  is_stopped_ = true;
  for (const auto& [host, one] : all_) {
    one->health().on_last_stop();
    one->end(ending::stopped);
  }
}

std::string user_processes::unsettled() const {
  for (const auto& [host, one] : all_) {
    if (is_stopped_ ? one->is_running() : host->is_running() && !one->is_settled())
      return one->name();
  }
  return {};
}

}  // namespace atomix::sim
