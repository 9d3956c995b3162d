// SPDX-License-Identifier: Apache-2.0
#include "sim/faults/fault_triggers.hpp"

#include "instrumentation/probe.hpp"

#include <algorithm>
#include <utility>

namespace atomix::sim {

fault_triggers::fault_triggers(world& w, cluster& c, starter start)
    : world_(w), cluster_(c), start_(std::move(start)), listener_before_(listen_to_probes(this)) {}

fault_triggers::~fault_triggers() {
  listen_to_probes(listener_before_);
}

void fault_triggers::wait_for(const fault& f) {
  std::erase_if(waiting_, [this](const waiting_fault& w) {
    return w.planned.start + w.planned.duration <= world_.now();
  });
  if (f.trigger) waiting_.push_back({f, *f.trigger});
}

std::optional<host_id> fault_triggers::running_host() const {
  for (std::size_t i = 0; i < cluster_.replicas(); ++i) {
    if (cluster_.computer_of(i).runs(world_.running())) return cluster_.host_of_replica(i);
  }
  for (std::size_t i = 0; i < cluster_.clients(); ++i) {
    if (cluster_.all_clients().computer_of(i).runs(world_.running()))
      return cluster_.host_of_client(i);
  }
  return std::nullopt;
}

void fault_triggers::reached(probe what) {
  for (auto each = waiting_.begin(); each != waiting_.end();) {
    const auto source = each->trigger.at == what ? running_host() : std::nullopt;
    if (source && each->trigger.skip-- == 0) {
      fire(*each, *source);
      each = waiting_.erase(each);
    } else {
      ++each;
    }
  }
}

/// Without a delay the fault begins right after the present step, before its messages have left.
void fault_triggers::fire(const waiting_fault& w, host_id source) {
  const auto begin = [this, w, source] {
    const sim_time end = w.planned.start + w.planned.duration;
    if (end <= world_.now()) return;
    fault due = w.planned.with_duration(std::min(w.trigger.length, end - world_.now()));
    due.start = world_.now();
    start_(due, source);
  };
  if (w.trigger.delay == 0) return world_.after_actor_steps(1, begin);
  world_.after(w.trigger.delay, process_id{}, begin);
}

}  // namespace atomix::sim
