// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/members/stalled_members.hpp"

#include "raft/base/check.hpp"

#include <utility>

namespace atomix::actors {

std::vector<node_id> stalled_members::look(const sample& now, const raft::configuration& c) {
  ATOMIX_CHECK(now.now_ms >= looked_ms_, "the clock is monotonic");
  const raft::status& leader = now.leader;
  if (std::exchange(term_, leader.state.term) != leader.state.term) forget_all();
  const bool has_committed = std::exchange(commit_, leader.commit) != leader.commit;
  if (!has_committed && leader.commit < leader.last.index) return {};
  const std::uint64_t passed_ms = now.now_ms - std::exchange(looked_ms_, now.now_ms);
  std::erase_if(members_, [&now](const auto& each) { return !now.followers.contains(each.first); });
  std::vector<node_id> too_long;
  for (const auto& [id, follower] : now.followers) {
    record& r = members_[id];
    const bool is_reserve = c.kind_of(id) == member_kind::reserve;
    r.was_reserve = is_reserve;
    const bool waits = !is_reserve && follower.match < leader.commit;
    const bool has_advanced = std::exchange(r.match, follower.match) != follower.match;
    const bool has_rested = std::exchange(r.was_waiting, waits) && waits && !has_advanced;
    const bool was_too_long = is_stalled_too_long(id);
    if (!has_rested && !is_reserve) r.stalled_ms = 0;
    if (has_rested && passed_ms < pause_ms_) r.stalled_ms += passed_ms;
    if (!was_too_long && is_stalled_too_long(id)) too_long.push_back(id);
  }
  return too_long;
}

std::uint64_t stalled_members::stalled_ms(node_id member) const {
  const auto found = members_.find(member);
  return found == members_.end() ? 0 : found->second.stalled_ms;
}

}  // namespace atomix::actors
