// SPDX-License-Identifier: Apache-2.0
#include "sim/world/disk/parts/covered_changes.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <span>
#include <utility>
#include <vector>

namespace atomix::sim::disk_parts {
namespace {

bool overlaps(const operation& write, const sync_scope& scope) {
  return !write.abandoned && write.offset < scope.end
         && scope.begin < write.offset + write.data.size();
}

/// Adds the bytes of `write` from `begin` to `end`, if it has any.
void add_part(
    const operation& write, std::uint64_t begin, std::uint64_t end, std::vector<operation>& to) {
  begin = std::max(begin, write.offset);
  end = std::min(end, write.offset + write.data.size());
  if (begin >= end) return;
  to.push_back(
      {.offset = begin,
       .data = write.data.substr(begin - write.offset, end - begin),
       .sequence = write.sequence});
}

bool makes_longer(const inode& file, std::span<const operation> writes, const sync_scope& scope) {
  return std::ranges::any_of(writes, [&](const operation& each) {
    return overlaps(each, scope)
           && std::min(scope.end, each.offset + each.data.size()) > file.media.size();
  });
}

}  // namespace

std::size_t gather_covered(inode& file, const sync_scope& scope, bool fills_gaps) {
  std::vector<operation>& changes = file.unsynced;
  std::size_t end = changes.size();
  while (end > file.synced && changes[end - 1].sequence > scope.last_change)
    --end;
  if (scope.is_whole_file()) return end;

  // No write may overtake a change of the size, so all up to the last one is covered.
  std::size_t begin = end;
  while (begin > file.synced && changes[begin - 1].kind != operation_kind::truncate)
    --begin;
  const std::span<operation> writes = std::span{changes}.subspan(begin, end - begin);
  if (fills_gaps && makes_longer(file, writes, scope)) return end;

  std::vector<operation> inside;
  std::vector<operation> outside;
  for (operation& write : writes) {
    if (overlaps(write, scope)) {
      add_part(write, scope.begin, scope.end, inside);
      add_part(write, 0, scope.begin, outside);
      add_part(write, scope.end, sync_scope::no_limit, outside);
    } else {
      outside.push_back(std::move(write));
    }
  }
  const std::size_t covered = begin + inside.size();
  std::ranges::move(outside, std::back_inserter(inside));
  std::ranges::move(std::span{changes}.subspan(end), std::back_inserter(inside));
  changes.resize(begin);
  std::ranges::move(inside, std::back_inserter(changes));
  return covered;
}

}  // namespace atomix::sim::disk_parts
