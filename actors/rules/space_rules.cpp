// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/space_rules.hpp"

#include <algorithm>

namespace atomix::actors {
namespace {

std::uint64_t less_by(std::uint64_t a, std::uint64_t b) {
  return a - std::min(a, b);
}

}  // namespace

std::uint64_t quota_of(const raft::configuration& c) {
  const auto found = c.limits.find(quota_limit);
  return found == c.limits.end() ? 0 : found->second;
}

space_verdict judge_space(const space_facts& now) {
  space_verdict found;
  const std::uint64_t next_snapshot = now.snapshot_bytes + now.grown_bytes;
  const std::uint64_t disk = less_by(now.free_bytes, next_snapshot + now.margin_bytes) / 2;
  found.on_disk.bytes = disk;
  found.is_disk_short = disk < next_snapshot + now.margin_bytes;
  found.needs_snapshot = now.grown_bytes >= std::max(disk, now.margin_bytes / 4);
  found.is_nearly_full = disk < 4 * next_snapshot + now.margin_bytes;
  if (now.quota_bytes == 0) return found;
  // Writes that replace data must go on just below the quota. So the state may exceed it a little.
  const bool is_above = now.snapshot_bytes > now.quota_bytes;
  const std::uint64_t most = now.quota_bytes + now.quota_bytes / 16;
  found.in_quota.bytes = is_above ? 0 : less_by(most, next_snapshot);
  found.needs_snapshot |= !is_above && now.grown_bytes >= 3 * found.in_quota.bytes;
  found.is_nearly_full |= found.in_quota.bytes < 4 * next_snapshot;
  return found;
}

}  // namespace atomix::actors
