// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/space_budget.hpp"

#include <algorithm>
#include <functional>
#include <vector>

namespace atomix::actors {

space_budget::limit space_budget::limit_of(data_room room, std::uint64_t in_flight) const {
  // What earlier leaders have proposed is in flight too, but was not spent here.
  const std::uint64_t most = spent_ + room.bytes;
  return {room, most - std::min(most, in_flight)};
}

void space_budget::note_disk(
    node_id member, data_room room, std::uint64_t in_flight, std::uint64_t now_ms) {
  constexpr std::uint64_t valid_ms = 5'000;
  members_[member] = limit_of(room, in_flight);
  members_[member].heard_ms = now_ms;
  std::erase_if(members_, [&](const auto& each) {
    const auto& [id, report] = each;
    return !voters_.contains(id) || absent_.contains(id) || report.heard_ms + valid_ms < now_ms;
  });
  std::vector<limit> all;
  all.reserve(members_.size());
  for (const auto& [id, each] : members_)
    all.push_back(each);
  // Among those without room, those that are making room come first.
  std::ranges::stable_sort(all, std::greater{}, [](const limit& each) {
    return std::pair{each.room.bytes, each.room.may_grow};
  });
  const std::uint64_t before = disks_.room.bytes;
  disks_ = all.empty() ? limit{} : all[std::min(voters_.size() / 2, all.size() - 1)];
  if (!disks_.room.may_grow) return gains_.clear();
  if (disks_.room.bytes > before) gains_.push_back(disks_.room.bytes);
  if (gains_.size() > gains_max) gains_.pop_front();
}

void space_budget::note_quota(const quota_room& measured, std::uint64_t in_flight) {
  const std::uint64_t applied_since = applied_ - std::min(applied_, measured.bytes_applied);
  quota_ = limit_of(measured.room, in_flight + applied_since);
  quota_in_force_ = measured.quota_bytes;
}

space_budget::verdict space_budget::judge(std::uint64_t bytes) const {
  if (spent_ + bytes <= std::min(disks_.spent_max, quota_.spent_max)) return verdict::fits;
  const auto is_exceeded = [bytes](const limit& by) {
    return bytes > by.room.bytes && !by.room.may_grow;
  };
  if (is_exceeded(quota_)) return verdict::above_quota;
  // Small commands may use up each gain, and so keep the members taking snapshots.
  const bool never_fits = gains_.size() == gains_max && bytes > std::ranges::max(gains_);
  return is_exceeded(disks_) || never_fits ? verdict::disks_are_full : verdict::must_wait;
}

}  // namespace atomix::actors
