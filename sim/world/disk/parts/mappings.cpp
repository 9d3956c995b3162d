// SPDX-License-Identifier: Apache-2.0
#include "sim/world/disk/parts/mappings.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace atomix::sim::disk_parts {

shared_bytes mappings::add(const inode_ref& source, std::uint64_t offset, std::string bytes) {
  std::erase_if(all_, [](const auto& each) { return each.expired(); });
  const shared_bytes intact{source->cache.read(offset, bytes.size())};
  const auto made = std::make_shared<mapping>(mapping{source, offset, std::move(bytes), intact});
  all_.push_back(made);
  return {made, made->seen};
}

void mappings::refresh() {
  for (const auto& each : all_) {
    const auto live = each.lock();
    if (live == nullptr) continue;
    std::ranges::copy(live->intact.view(), live->seen.begin());
    live->source->add_corruption(live->offset, live->seen);
  }
}

bool mappings::empty() const {
  return std::ranges::all_of(all_, [](const auto& each) { return each.expired(); });
}

shared_bytes mappings::without_corruption(const shared_bytes& bytes) const {
  constexpr std::less<const char*> is_before;
  const char* const begin = bytes.view().data();
  for (const auto& each : all_) {
    const auto live = each.lock();
    if (live == nullptr || is_before(begin, live->seen.data())) continue;
    if (is_before(begin, live->seen.data() + live->seen.size()))
      return live->intact.slice(static_cast<std::size_t>(begin - live->seen.data()), bytes.size());
  }
  return bytes;
}

}  // namespace atomix::sim::disk_parts
