// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/drawn_nodes.hpp"

#include "sim/world/plans/fault_gap.hpp"
#include "sim/world/plans/fault_rounds.hpp"
#include "sim/world/plans/fault_sizes.hpp"

#include <algorithm>
#include <utility>

namespace atomix::sim {

link_quality draw_network(prng rng) {
  link_quality drawn;
  drawn.base = (std::uint64_t{50} << rng.below(7)) * microsecond;
  drawn.tail = drawn.base / 4 * rng.between(0, 8);
  // A third of the runs have connections like TCP's. A third let frames overtake each other, and a
  // third also lose and repeat a few all the time.
  const std::uint64_t kind = rng.below(3);
  if (kind >= 1) drawn.reordered_ppm = 20'000;
  if (kind == 2) drawn.lost_ppm = drawn.repeated_ppm = 2'000;
  return drawn;
}

void add_faults_of_users(
    const world& w,
    const fault_pools& pools,
    const plan_limits& limits,
    const fitted_plan* steps,
    fault_plan& drawn) {
  if (steps != nullptr) {
    for (const fault& f : steps->faults(w.rng_for("steps")).faults)
      drawn.faults.push_back(f);
  }
  pools.add_faults(w.rng_for("node faults"), limits, drawn);
  aim_at_file_calls(w.rng_for("file calls"), limits, drawn);
}

// Here only the allowed kinds of faults lose datagrams or make clocks drift much.
scenario draw_nodes(const std::vector<user_node>& nodes, const run_options& options) {
  const world w{options.seed};
  const plan_limits limits = options.plan ? plan_limits{options.plan->world().time, 0, 0, {}}
                                          : plan_limits{options.time, 0, 0, options.faults};
  scenario drawn;
  drawn.seed = options.seed;
  drawn.time = limits.duration;
  drawn.nodes = nodes;
  drawn.network = draw_network(w.rng_for("network"));
  if (!limits.kinds.contains(fault_kind::lossy))
    drawn.network = {drawn.network.base, drawn.network.tail};
  system_settings& settings = *drawn.settings;
  settings.disks = options.disks;
  settings.disks_lie = options.disks_lie;
  prng knobs = w.rng_for("knobs");
  const std::uint64_t drift_ppm = std::uint64_t{100} << knobs.below(7);
  settings.drift_ppm = limits.kinds.contains(fault_kind::clock_rate) ? drift_ppm : 100;
  if (knobs.chance(1, 4)) settings.grain = (100 * microsecond) << knobs.below(4);
  if (knobs.chance(1, 4)) settings.step = (5 * microsecond) << knobs.below(4);
  if (options.plan) drawn.faults = options.plan->faults(w.rng_for("faults"));
  const fault_pools pools{{0, 0, nodes}, false};
  const bool is_planned = options.plan || options.steps;
  prng style = w.rng_for("rounds");
  const bool has_rounds = !is_planned && style.chance(1, 3);
  const bool has_calls = std::ranges::any_of(nodes, &user_node::calls_a_second);
  if (auto rounds = has_rounds ? draw_rounds(style, pools, limits, has_calls) : std::nullopt) {
    drawn.faults = *std::move(rounds);
    return drawn;
  }
  add_faults_of_users(w, pools, limits, options.steps.get(), drawn.faults);
  if (is_planned) return drawn;
  if (std::ranges::any_of(nodes, &user_node::is_guest)) {
    const sim_duration longest =
        options.longest_fault != 0 ? options.longest_fault : drawn.time / 3;
    lengthen_a_fault(w.rng_for("long fault"), drawn.time, longest, drawn.faults);
    step_times_of_day_ahead(w.rng_for("time of day"), drawn.faults);
  }
  if (has_calls) leave_gap_for_guests(w.rng_for("gap"), limits.duration, drawn.faults);
  return drawn;
}

}  // namespace atomix::sim
