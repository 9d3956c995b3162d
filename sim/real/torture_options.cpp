// SPDX-License-Identifier: Apache-2.0
// The hosts and the faults of a real run.
#include "sim/real/torture_run.hpp"
#include "sim/world/plans/fault_list.hpp"
#include "sim/world/plans/node_fault_plan.hpp"

#include <utility>

namespace atomix::sim::real {

host_counts torture_options::hosts() const {
  return about == nullptr ? host_counts{members, 1} : host_counts{members, clients, about->nodes};
}

std::set<fault_kind> torture_options::possible_faults() const {
  std::set<fault_kind> kinds = real_fault_kinds();
  if (about == nullptr || !about->has_processes) std::erase_if(kinds, aims_at_client);
  if (about != nullptr && !about->nodes.empty())
    kinds.insert({fault_kind::ring, fault_kind::hunted_leader});
  return kinds;
}

fault_plan torture_options::planned_faults() const {
  const world seeded{seed};
  plan_limits limits{duration(), members, hosts().clients, faults};
  std::erase_if(limits.kinds, [](fault_kind kind) { return !real_fault_kinds().contains(kind); });
  fault_plan drawn;
  if (plan) {
    drawn = plan->faults(seeded.rng_for("faults"));
  } else if (members != 0) {
    drawn = draw_fault_plan(seeded.rng_for("faults"), limits);
    add_process_faults(seeded.rng_for("process faults"), limits, drawn);
  }
  if (about == nullptr) return drawn;
  const fault_plan own = steps ? steps->faults(seeded.rng_for("steps")) : fault_plan{};
  drawn.faults.insert(drawn.faults.end(), own.faults.begin(), own.faults.end());
  limits.kinds = plan ? std::set<fault_kind>{} : faults;
  const fault_pools pools{hosts(), about->has_processes};
  pools.add_faults(seeded.rng_for("node faults"), limits, drawn);
  return drawn;
}

absl::Status torture_options::choose_faults(const std::string& names) {
  const std::set<fault_kind> possible = possible_faults();
  const auto kinds = parse_fault_list(names, possible, [&possible](fault_kind kind) {
    if (possible.contains(kind)) return absl::OkStatus();
    return absl::InvalidArgumentError(
        "only the simulator can inject " + std::string{to_string(kind)});
  });
  if (!kinds.ok()) return kinds.status();
  faults = *kinds;
  return absl::OkStatus();
}

void torture_options::follow(std::shared_ptr<const fitted_plan> fitted) {
  plan = std::move(fitted);
  members = plan->world().servers;
  clients = plan->world().clients;
  time = std::chrono::milliseconds{plan->world().time / millisecond};
}

}  // namespace atomix::sim::real
