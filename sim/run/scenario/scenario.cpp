// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/scenario.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim {
namespace {

std::string counted_noun(std::size_t n, std::string_view one) {
  return absl::StrCat(n, " ", std::string{one}, n == 1 ? "" : "s");
}

}  // namespace

std::string scenario::faults_text() const {
  const bool has_only_placed = faults.faults.empty() && !placed.empty();
  return (has_only_placed ? "" : plan_text(faults, hosts())) + placed_text(placed, nodes);
}

std::string scenario::size_text() const {
  const std::string own = nodes.empty() ? "" : counted_noun(nodes.size(), "node") + ", ";
  if (!has_cluster()) {
    return own + counted_noun(faults.faults.size() + placed.size(), "fault")
           + (calls.empty() ? "" : ", " + counted_noun(calls.size(), "call"));
  }
  return absl::StrCat(
      own,
      counted_noun(cluster.replicas, "replica"),
      ", ",
      counted_noun(cluster.clients, "client"),
      ", ",
      counted_noun(faults.faults.size() + placed.size(), "fault"),
      ", ",
      counted_noun(calls.size(), "call"));
}

fault_free_window scenario::fault_free_window_until(sim_time now) const {
  const std::optional<sim_time> over = faults.end();
  if (!over || network.lost_ppm != 0 || network.corrupt_ppm != 0) return {};
  const bool majority_left = std::ranges::all_of(faults.faults, [&](const fault& f) {
    return !f.lasting || spares_majority(f, cluster.replicas);
  });
  if (!majority_left) return {};
  // The restarts of an upgrade are no part of the plan, and a rollback may come at any time.
  if (cluster.rollbacks != 0) return {};
  const sim_time upgraded =
      cluster.older_programs == 0 ? 0 : cluster.upgrade_ms * millisecond + 2 * second;
  fault_free_window quiet{std::max(*over, upgraded) + time_to_find_back, std::min(now, time)};
  quiet.reorders_frames = network.reordered_ppm != 0;
  quiet.member_readers = cluster.member_readers;
  for (const fault& f : faults.faults)
    if (f.lasting) quiet.blow = std::min(quiet.blow, f.start);
  // Clients that were told of few replicas must have had time to learn of the others.
  if (cluster.untold != 0 && quiet.blow < quiet.begin) return {};
  return quiet;
}

// On a long link, a client needs some round trips to find its leader again.
fault_free_window scenario::distant_window_until(sim_time now) const {
  constexpr std::uint64_t default_timeout_ms = 5'000;
  if (faults.faults.size() != 1 || !is_distance(faults.faults.front().kind)) return {};
  if (network.harms_frames() || cluster.untold != 0 || cluster.has_upgrade()
      || cluster.session_timeout_ms < default_timeout_ms)
    return {};
  const fault& only = faults.faults.front();
  return {
      .begin = only.start + (only.kind == fault_kind::long_link ? time_to_find_back : 0),
      .end = std::min({now, time, only.start + only.duration}),
      .added_delay = time_to_find_back};
}

}  // namespace atomix::sim
