// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/lock_table.hpp"

#include <algorithm>

namespace atomix::guest {

namespace {

bool is_dropped(const file_lock& held) {
  return held.process == 0 && held.file.expired();
}

}  // namespace

lock_table::file_id lock_table::id_of(const open_file& file) {
  const file_status status = file.status();
  return {status.device, status.number};
}

std::optional<file_lock> lock_table::conflict(
    const open_file& file, const file_lock& wanted) const {
  const auto found = locks_.find(id_of(file));
  if (found == locks_.end() || wanted.type == F_UNLCK) return std::nullopt;
  for (const file_lock& held : found->second) {
    if (is_dropped(held) || held.is_flock != wanted.is_flock || held.has_owner_of(wanted)) continue;
    const bool overlaps = held.begin < wanted.end && wanted.begin < held.end;
    if (overlaps && (held.type == F_WRLCK || wanted.type == F_WRLCK)) return held;
  }
  return std::nullopt;
}

std::optional<file_lock> lock_table::blocker_of(const file_lock& own) const {
  for (const std::weak_ptr<const lock_wish>& each : waits_) {
    const std::shared_ptr<const lock_wish> wish = each.lock();
    if (wish == nullptr || !wish->lock.has_owner_of(own)) continue;
    if (std::optional<file_lock> held = conflict(*wish->file, wish->lock)) return held;
  }
  return std::nullopt;
}

void lock_table::on_end_of(std::size_t node) {
  for (auto& [id, held] : locks_)
    std::erase_if(held, [node](const file_lock& each) { return each.node == node; });
}

bool lock_table::begin_wait(const std::shared_ptr<const lock_wish>& wish) {
  constexpr int longest_cycle = 10;  // as on Linux
  std::optional<file_lock> held = conflict(*wish->file, wish->lock);
  if (wish->lock.process == 0 || !held) return true;
  for (int length = 0; held && held->process != 0 && length <= longest_cycle; ++length) {
    held = blocker_of(*held);
    if (held && held->has_owner_of(wish->lock)) return false;
  }
  std::erase_if(waits_, [](const auto& each) { return each.expired(); });
  waits_.push_back(wish);
  return true;
}

void lock_table::set(const open_file& file, const file_lock& wanted) {
  const file_id id = id_of(file);
  std::vector<file_lock> kept;
  file_lock added = wanted;
  for (const file_lock& held : locks_[id]) {
    if (is_dropped(held)) continue;
    if (!held.has_owner_of(wanted) || held.end < wanted.begin || wanted.end < held.begin) {
      kept.push_back(held);
    } else if (held.type == wanted.type) {
      added.begin = std::min(added.begin, held.begin);
      added.end = std::max(added.end, held.end);
    } else {
      if (held.begin < wanted.begin) kept.emplace_back(held).end = wanted.begin;
      if (held.end > wanted.end) kept.emplace_back(held).begin = wanted.end;
    }
  }
  if (wanted.type != F_UNLCK) kept.push_back(added);
  locks_[id] = std::move(kept);
  if (locks_[id].empty()) locks_.erase(id);
}

}  // namespace atomix::guest
