// SPDX-License-Identifier: Apache-2.0
#include "resources/store/machine/removals.hpp"

#include "instrumentation/constant.hpp"

#include <algorithm>
#include <string_view>

namespace atomix::resources::store {
namespace {

constexpr std::size_t spans_max = 1'024;

std::string_view start_of(std::string_view key) {
  constexpr std::size_t key_bytes_max = 128;
  return key.substr(0, key_bytes_max);
}

}  // namespace

void erased_removals::add(std::int64_t revision, const std::string& key) {
  if (revision < known_from_) return;
  const std::string_view start = start_of(key);
  if (spans_.empty() || spans_.back().revision != revision)
    spans_.push_back({revision, std::string{start}, std::string{start}});
  span& last = spans_.back();
  if (start < last.lowest) last.lowest = start;
  if (start > last.highest) last.highest = start;
  if (spans_.size() > drawn(constant::removal_spans_max, spans_max))
    forget_before(spans_.front().revision + 1);
}

void erased_removals::forget_before(std::int64_t revision) {
  known_from_ = revision;
  while (!spans_.empty() && spans_.front().revision < revision)
    spans_.pop_front();
}

bool erased_removals::may_concern(const key_range& range, std::int64_t revision) const {
  const auto overlaps = [&](const span& each) {
    return each.revision >= revision && start_of(range.begin()) <= each.highest
           && (!range.end() || each.lowest < *range.end());
  };
  return revision < known_from_ || std::ranges::any_of(spans_, overlaps);
}

}  // namespace atomix::resources::store
