// SPDX-License-Identifier: Apache-2.0
#include "sim/service/scenario/drawn_distance.hpp"

#include <algorithm>
#include <iterator>
#include <vector>

namespace atomix::sim {

void draw_steady_distance(prng rng, const std::set<fault_kind>& allowed, scenario& drawn) {
  cluster_options& settings = cluster_of(drawn);
  std::vector<fault_kind> kinds;
  std::ranges::copy_if(allowed, std::back_inserter(kinds), is_distance);
  if (kinds.empty() || drawn.time <= 3 * second || settings.has_upgrade()) return;
  if (!rng.chance(1, allowed.size() > 4 ? 4 : 2)) return;
  const plan_limits limits{drawn.time, settings.replicas, settings.clients, allowed};
  const sim_time start = rng.below(3 * second);
  fault only = draw_fault(rng, kinds[rng.below(kinds.size())], start, limits);
  only.duration = drawn.time - only.start;
  drawn.faults.faults = {only};
  drawn.network = {drawn.network.base, drawn.network.tail};
  settings.session_timeout_ms = 5'000;
  settings.untold = 0;
  if (only.kind != fault_kind::long_link) return;
  // A window of a few hundred bytes for each round trip would hardly carry the pings.
  settings.frame_bytes_max = cluster_options{}.frame_bytes_max;
  for (const constant each : {constant::paced_window_bytes, constant::paced_idle_ms})
    settings.constants.at(static_cast<std::size_t>(each)) = 0;
}

void spare_clocks_of_majorities(scenario& drawn) {
  const auto may_remove_voter = [](fault_kind kind) {
    return kind == fault_kind::maintenance || kind == fault_kind::restored_backup
           || kind == fault_kind::recovered_disk;
  };
  const bool keeps_voters =
      cluster_of(drawn).replicas >= 3 && cluster_of(drawn).balance_options == 0
      && std::ranges::none_of(drawn.faults.faults, may_remove_voter, &fault::kind);
  if (keeps_voters) return;
  std::erase_if(
      drawn.faults.faults, [](const fault& f) { return f.kind == fault_kind::wrong_clock; });
}

}  // namespace atomix::sim
