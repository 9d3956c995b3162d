// SPDX-License-Identifier: Apache-2.0
// Bytes that read wrong, and mappings that show them.
#include "sim/disk/disk.hpp"
#include "sim/disk/disk_operation.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace atomix::sim {

void disk::rot(const std::string& path, std::uint64_t offset, std::string_view masks) {
  was_altered_ = true;
  const inode_ref file = find(path, &inode::entries);
  for (const char mask : masks) {
    if (mask != 0) file->rot[offset] = mask;
    ++offset;
  }
  refresh_mappings();
}

void disk::undo_rot(const std::string& path, std::uint64_t from) {
  auto& rot = find(path, &inode::entries)->rot;
  rot.erase(rot.lower_bound(from), rot.end());
  refresh_mappings();
}

std::map<std::string, std::uint64_t> disk::rotten_files() const {
  std::map<std::string, std::uint64_t> found;
  for (const auto& [path, file] : walk(&inode::entries)) {
    if (!file->rot.empty() && file->rot.begin()->first < file->cache.size())
      found[path] = file->rot.begin()->first;
  }
  return found;
}

void disk::inode::add_rot(std::uint64_t offset, std::string& bytes) const {
  for (auto at = rot.lower_bound(offset); at != rot.end() && at->first < offset + bytes.size();
       ++at) {
    char& byte = bytes[at->first - offset];
    byte = static_cast<char>(byte ^ at->second);
  }
}

shared_bytes disk::map(const inode_ref& source, std::uint64_t offset, std::string bytes) {
  if (!has_mappings_) return shared_bytes{std::move(bytes)};
  std::erase_if(mappings_, [](const auto& each) { return each.expired(); });
  const shared_bytes intact{source->cache.read(offset, bytes.size())};
  const auto made = std::make_shared<mapping>(mapping{source, offset, std::move(bytes), intact});
  mappings_.push_back(made);
  return {made, made->seen};
}

void disk::refresh_mappings() {
  for (const auto& each : mappings_) {
    const auto live = each.lock();
    if (live == nullptr) continue;
    std::ranges::copy(live->intact.view(), live->seen.begin());
    live->source->add_rot(live->offset, live->seen);
  }
}

bool disk::is_mapped() const {
  return !std::ranges::all_of(mappings_, [](const auto& each) { return each.expired(); });
}

shared_bytes disk::without_rot(const shared_bytes& bytes) const {
  constexpr std::less<const char*> is_before;
  const char* const begin = bytes.view().data();
  for (const auto& each : mappings_) {
    const auto live = each.lock();
    if (live == nullptr || is_before(begin, live->seen.data())) continue;
    if (is_before(begin, live->seen.data() + live->seen.size()))
      return live->intact.slice(static_cast<std::size_t>(begin - live->seen.data()), bytes.size());
  }
  return bytes;
}

}  // namespace atomix::sim
