// SPDX-License-Identifier: Apache-2.0
#include "sim/service/wire/connection_gaps.hpp"

#include <algorithm>

namespace atomix::sim {

void connection_gaps::add(const connection_end& receiver, host_id client, sim_time now) {
  const direction way = receiver.has_dialled() ? direction::to_client : direction::from_client;
  by_receiver_.try_emplace(receiver.id, gaps{client, way}).first->second.times.push_back(now);
}

void connection_gaps::note_traffic(const connection_end& receiver, sim_time now) {
  const auto found = by_receiver_.find(receiver.id);
  if (found != by_receiver_.end()) found->second.last_traffic = now;
}

bool connection_gaps::has_gap(host_id client, const gap_question& asked) const {
  return std::ranges::any_of(by_receiver_, [&](const auto& each) {
    const gaps& of = each.second;
    if (of.client != client || of.way != asked.way || of.last_traffic < asked.used) return false;
    const auto first = std::ranges::lower_bound(of.times, asked.sent);
    return first != of.times.end() && *first <= std::min(asked.until, of.last_traffic);
  });
}

}  // namespace atomix::sim
