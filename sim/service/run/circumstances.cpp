// SPDX-License-Identifier: Apache-2.0
#include "sim/service/run/circumstances.hpp"

#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"

#include <algorithm>

namespace atomix::sim {

circumstances circumstances_of(
    const scenario& what, const operator_context& run, bool has_embedded_callers) {
  const sim_time now = run.world.now();
  circumstances around{.now = now, .clocks_trusted = true};
  around.gaps = [&c = run.cluster, has_embedded_callers](
                    std::size_t caller, const gap_question& asked) {
    host_id host = c.host_of_client(caller);
    if (has_embedded_callers && caller >= c.clients())
      host = caller < c.clients() + c.replicas() ? caller - c.clients() : caller;
    return c.traffic().gaps().has_gap(host, asked);
  };
  around.stood_still = std::bind_front(&cluster_faults::was_client_paused, &run.faults);
  around.quiet = fault_free_window_until(what, now);
  if (const sim_time transferred = run.last_long_transfer(); transferred != 0)
    around.quiet.begin = std::max(around.quiet.begin, transferred + time_to_find_back);
  around.drift_ppm = std::max<std::uint64_t>(around.drift_ppm, what.settings->drift_ppm);
  around.distant = distant_window_until(what, now);
  around.clocks_bent_at = run.faults.clocks_bent_at();
  around.is_space_short = cluster_of(what).space_bytes != 0;
  if (cluster_of(what).small_disks != 0) around.quiet.time_to_make_room = second;
  return around;
}

void count_windows(const circumstances& around) {
  if (around.quiet.begin < around.quiet.end) count_checked(conditional::fault_free_window);
  if (around.distant.begin < around.distant.end) count_checked(conditional::distance_window);
}

}  // namespace atomix::sim
