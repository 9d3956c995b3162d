// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/restart_costs.hpp"

#include "sim/testing/campaign/chosen_faults.hpp"
#include "sim/world/plans/node_fault_plan.hpp"

#include <algorithm>

namespace atomix::testing {
namespace {

bool restarts_nodes(sim::fault_kind kind) {
  using enum sim::fault_kind;
  return kind == stopped || kind == killed || may_cut_power(kind);
}

}  // namespace

// Without partitions, little but crashes could go wrong.
restart_costs::restart_costs(const runner& runs) {
  const sim::fault_pools pools{{0, 0, runs.about().nodes}, false};
  if (runs.has_plan() || runs.about().has_cluster || pools.clusters_of_guests().empty()
      || std::ranges::none_of(runs.kinds(), sim::has_trait<sim::kind_facts::partitions>))
    return;
  cheap_kinds_ = runs.kinds();
  if (std::erase_if(cheap_kinds_, restarts_nodes) == 0) cheap_kinds_.clear();
}

void restart_costs::add(bool avoids_restarts, std::uint64_t cost) {
  sums& own = avoids_restarts ? without_ : with_restarts_;
  ++own.runs;
  own.cost += cost;
}

// Restarts may add half to the cost of a run. At least an eighth of the runs have them.
bool restart_costs::should_avoid(prng& rng) const {
  if (cheap_kinds_.empty() || with_restarts_.runs == 0) return false;
  if (without_.runs == 0) return rng.chance(1, 2);
  const std::uint64_t costly = with_restarts_.cost / with_restarts_.runs + 1;
  const std::uint64_t allowed = std::max(without_.cost / without_.runs * 3 / 2, costly / 8);
  return !rng.chance(allowed, costly);
}

}  // namespace atomix::testing
