// SPDX-License-Identifier: Apache-2.0
#include "sim/service/invariants/majorities.hpp"

#include <algorithm>
#include <cstddef>
#include <set>

namespace atomix::sim {

bool is_majority(const raft::configuration& c, absl::FunctionRef<bool(node_id)> holds) {
  const auto is_most_of = [&holds](const std::set<node_id>& voters) {
    return 2 * static_cast<std::size_t>(std::ranges::count_if(voters, holds)) > voters.size();
  };
  return is_most_of(c.voters) && (c.outgoing.empty() || is_most_of(c.outgoing));
}

bool is_held_by_majority(
    const raft::configuration& c, const std::map<node_id, index_t>& held, index_t index) {
  return is_majority(c, [&](node_id id) {
    const auto found = held.find(id);
    return found != held.end() && found->second >= index;
  });
}

}  // namespace atomix::sim
