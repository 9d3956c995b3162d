// SPDX-License-Identifier: Apache-2.0
#include "resources/machine/range_index.hpp"

#include <algorithm>

namespace atomix::resources {
namespace {

std::string shared_prefix_of(const key_range& range) {
  const std::string& begin = range.begin();
  if (key_range::prefix(begin).covers(range)) return begin;
  if (!range.end()) return {};
  return {begin.begin(), std::ranges::mismatch(begin, *range.end()).in1};
}

}  // namespace

void range_index::add(std::uint64_t id, const key_range& range) {
  const std::string prefix = shared_prefix_of(range);
  by_length_[prefix.size()][prefix].emplace(id, range);
}

void range_index::remove(std::uint64_t id, const key_range& range) {
  const std::string prefix = shared_prefix_of(range);
  by_prefix& groups = by_length_[prefix.size()];
  const auto group = groups.try_emplace(prefix).first;
  group->second.erase(id);
  if (group->second.empty()) groups.erase(group);
  if (groups.empty()) by_length_.erase(prefix.size());
}

void range_index::find(
    std::string_view key, absl::FunctionRef<void(std::uint64_t id)> found) const {
  for (const auto& [length, groups] : by_length_) {
    if (length > key.size()) return;
    const auto group = groups.find(key.substr(0, length));
    if (group == groups.end()) continue;
    for (const auto& [id, range] : group->second)
      if (range.contains(key)) found(id);
  }
}

}  // namespace atomix::resources
