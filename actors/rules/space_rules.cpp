// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/space_rules.hpp"

#include <algorithm>

namespace atomix::actors {
namespace {

// A resource takes 2 to 3 KiB of memory beside its data, which no snapshot shows. A member has 3.5
// times the quota in memory, and a fixed amount that covers the first resources.
constexpr std::uint64_t bytes_per_resource = 1024;
constexpr std::uint64_t uncounted_resources = 1024;

std::uint64_t less_by(std::uint64_t a, std::uint64_t b) {
  return a - std::min(a, b);
}

}  // namespace

std::uint64_t quota_of(const raft::configuration& c) {
  const auto found = c.limits.find(quota_limit);
  return found == c.limits.end() ? 0 : found->second;
}

std::uint64_t space_facts::counted_bytes() const {
  return snapshot_bytes + less_by(resources, uncounted_resources) * bytes_per_resource;
}

space_verdict judge_space(const space_facts& now) {
  space_verdict found;
  const std::uint64_t next_snapshot = now.snapshot_bytes + now.grown_bytes;
  const std::uint64_t spare = now.margin_bytes + std::max(now.reserve_bytes, next_snapshot / 8);
  const std::uint64_t disk =
      less_by(now.free_bytes + now.reserved_bytes, next_snapshot + spare) / 2;
  found.on_disk.bytes = disk;
  found.is_disk_short = disk < next_snapshot + now.margin_bytes;
  found.needs_snapshot = now.grown_bytes >= std::max(disk, now.margin_bytes / 4);
  found.is_nearly_full = disk < 4 * next_snapshot + now.margin_bytes;
  if (now.quota_bytes == 0) return found;
  // Writes that replace data must go on just below the quota. So the state may exceed it a little.
  const bool is_above = now.counted_bytes() > now.quota_bytes;
  const std::uint64_t most = now.quota_bytes + now.quota_bytes / 16;
  found.in_quota.bytes = is_above ? 0 : less_by(most, now.counted_bytes() + now.grown_bytes);
  found.needs_snapshot |= !is_above && now.grown_bytes >= 3 * found.in_quota.bytes;
  found.is_nearly_full |= found.in_quota.bytes < 4 * next_snapshot;
  return found;
}

reserve_step judge_reserve(const space_facts& now, bool writes_snapshot) {
  const std::uint64_t room = now.free_bytes + now.reserved_bytes;
  // The next snapshot probably has between `least` and `most` bytes.
  const std::uint64_t least = now.unfit_bytes != 0 ? now.unfit_bytes : now.snapshot_bytes;
  const std::uint64_t most = std::max(least, now.snapshot_bytes + now.grown_bytes);
  // If it cannot fit anyway, the reserve is kept for the entries and the snapshot of a deletion.
  const bool helps = (writes_snapshot || now.unfit_bytes != 0) && room >= least;
  const std::uint64_t needed = now.margin_bytes + (helps ? most : 0);
  // The reserve may have been created since the measurement.
  const std::uint64_t held = writes_snapshot ? now.reserve_bytes : now.reserved_bytes;
  if (held != 0 && room < needed + held) return reserve_step::release;
  // The second margin keeps the file from coming and going with each entry.
  const bool has_room = room > needed + now.margin_bytes + now.reserve_bytes;
  const bool is_missing = now.reserved_bytes < now.reserve_bytes;
  return is_missing && has_room && !writes_snapshot ? reserve_step::create : reserve_step::none;
}

}  // namespace atomix::actors
