// SPDX-License-Identifier: Apache-2.0
#include "resources/store/known_counts.hpp"

#include "instrumentation/constant.hpp"

#include <algorithm>

namespace atomix::resources::store {

known_counts::by_first_key* known_counts::use(const ranges& of) {
  const auto found = std::ranges::find(latest_, of, &std::pair<ranges, by_first_key>::first);
  if (found == latest_.end()) return nullptr;
  latest_.splice(latest_.begin(), latest_, found);
  return &found->second;
}

const known_counts::by_first_key::value_type* known_counts::find(
    const ranges& of, const std::string& key) {
  const by_first_key* const counts = use(of);
  if (counts == nullptr) return nullptr;
  const auto next = counts->lower_bound(key);
  return next == counts->end() ? nullptr : &*next;
}

void known_counts::add(const ranges& of, by_first_key counts) {
  const std::size_t ranges_max = drawn(constant::counted_ranges_max, 32);
  constexpr std::size_t counts_max = 4'096;
  constexpr std::size_t key_bytes_max = 512;
  std::erase_if(counts, [](const auto& each) { return each.first.size() > key_bytes_max; });
  if (counts.empty() || of.end.size() > key_bytes_max) return;
  if (use(of) == nullptr) latest_.emplace_front(of, by_first_key{});
  by_first_key& all = latest_.front().second;
  if (all.size() < counts_max) all.merge(counts);
  if (latest_.size() > ranges_max) latest_.pop_back();
}

}  // namespace atomix::resources::store
