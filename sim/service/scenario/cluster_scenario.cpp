// SPDX-License-Identifier: Apache-2.0
#include "sim/service/scenario/cluster_scenario.hpp"

#include "sim/service/counts/conditional_checks.hpp"

#include <algorithm>
#include <optional>

namespace atomix::sim {

scenario cluster_scenario() {
  scenario made;
  made.settings = any_settings{cluster_options{}};
  return made;
}

cluster_options& cluster_of(scenario& s) {
  return dynamic_cast<cluster_options&>(*s.settings);
}

const cluster_options& cluster_of(const scenario& s) {
  return dynamic_cast<const cluster_options&>(*s.settings);
}

fault_free_window fault_free_window_until(const scenario& s, sim_time now) {
  const cluster_options& settings = cluster_of(s);
  const std::optional<sim_time> over = s.faults.end();
  if (!over || s.network.lost_ppm != 0 || s.network.corrupt_ppm != 0) return {};
  const bool majority_left = std::ranges::all_of(s.faults.faults, [&](const fault& f) {
    return !f.lasting || spares_majority(f, settings.replicas);
  });
  if (!majority_left) return {};
  // The restarts of an upgrade are no part of the plan, and a rollback may come at any time.
  if (settings.rollbacks != 0) return {};
  const sim_time upgraded =
      settings.older_programs == 0 ? 0 : settings.upgrade_ms * millisecond + 2 * second;
  fault_free_window quiet{std::max(*over, upgraded) + time_to_find_back, std::min(now, s.time)};
  quiet.reorders_frames = s.network.reordered_ppm != 0;
  quiet.member_readers = settings.member_readers;
  for (const fault& f : s.faults.faults)
    if (f.lasting) quiet.blow = std::min(quiet.blow, f.start);
  // Clients that were told of few replicas must have had time to learn of the others.
  if (settings.untold != 0 && quiet.blow < quiet.begin) return {};
  // A member with a new disk waits until the forgotten connections of its old process time out. A
  // blow before that leaves no majority to admit it.
  const auto outlasts_blow = [&quiet](const fault& f) {
    return f.kind == fault_kind::firewall && quiet.blow < f.start + time_to_miss_others;
  };
  if (quiet.blow < quiet.end && std::ranges::any_of(s.faults.faults, outlasts_blow)
      && (s.faults.has(fault_kind::restored_backup) || s.faults.has(fault_kind::recovered_disk))) {
    count_exempt(conditional::fault_free_window);
    quiet.end = quiet.blow;
  }
  return quiet;
}

// On a long link, a client needs some round trips to find its leader again.
fault_free_window distant_window_until(const scenario& s, sim_time now) {
  const cluster_options& settings = cluster_of(s);
  constexpr std::uint64_t default_timeout_ms = 5'000;
  if (s.faults.faults.size() != 1 || !is_distance(s.faults.faults.front().kind)) return {};
  if (s.network.harms_frames() || settings.untold != 0 || settings.has_upgrade()
      || settings.session_timeout_ms < default_timeout_ms)
    return {};
  const fault& only = s.faults.faults.front();
  return {
      .begin = only.start + (only.kind == fault_kind::long_link ? time_to_find_back : 0),
      .end = std::min({now, s.time, only.start + only.duration}),
      .added_delay = time_to_find_back};
}

}  // namespace atomix::sim
