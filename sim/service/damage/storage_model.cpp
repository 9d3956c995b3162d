// SPDX-License-Identifier: Apache-2.0
#include "sim/service/damage/storage_model.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <utility>

namespace atomix::sim {

void storage_model::append(const raft::save_batch& batch) {
  if (batch.state_changed) state_ = batch.state;
  if (batch.entries.empty()) return;
  entries_.resize(batch.entries.front().id.index.value() - base_.index.value() - 1);
  entries_.insert(entries_.end(), batch.entries.begin(), batch.entries.end());
}

void storage_model::add_snapshot(const raft::log_start& snapshot) {
  older_ = std::exchange(newest_, snapshot);
  const raft::entry* const held = find(snapshot.id.index);
  if (held != nullptr && held->id == snapshot.id) return;
  base_ = snapshot.id;
  entries_.clear();
}

raft::entry_id storage_model::last() const {
  return entries_.empty() ? base_ : entries_.back().id;
}

const raft::entry* storage_model::find(index_t index) const {
  if (index <= base_.index || index > last().index) return nullptr;
  return &entries_[index.value() - base_.index.value() - 1];
}

bool storage_model::holds(const std::vector<raft::entry>& entries, index_t first) const {
  for (const raft::entry& e : entries) {
    const raft::entry* const held = find(std::exchange(first, first.next()));
    if (held == nullptr || *held != e) return false;
  }
  return true;
}

bool storage_model::agrees_on_earlier_terms(const raft::recovered_state& found) const {
  if (found.earlier.empty()) return true;
  std::vector<raft::entry_id> wanted;
  for (index_t at = found.earlier.front().index; at <= found.start.id.index; at = at.next()) {
    const raft::entry* const held = find(at);
    if (held == nullptr && at != base_.index) return false;
    const raft::entry_id id = held == nullptr ? base_ : held->id;
    if (wanted.empty() || wanted.back().term != id.term) wanted.push_back(id);
  }
  return wanted == found.earlier;
}

std::string storage_model::difference(
    const raft::recovered_state& found, const raft::log_start& snapshot) const {
  if (found.state != state_) {
    return absl::StrFormat(
        "it has term %d and vote %d, not term %d and vote %d",
        found.state.term.value(),
        found.state.vote.value(),
        state_.term.value(),
        state_.vote.value());
  }
  const index_t begin = found.start.id.index;
  if (found.start != snapshot) {
    return absl::StrCat(
        "its snapshot ", begin.value(), " differs from snapshot ", snapshot.id.index.value());
  }
  if (const auto end = begin.value() + found.entries.size(); end != last().index.value())
    return absl::StrCat("its log ends at index ", end, ", not at ", last().index.value());
  if (!holds(found.entries, begin.next())) return "it has other entries than were written";
  return agrees_on_earlier_terms(found) ? "" : "it has wrong terms for entries before its snapshot";
}

}  // namespace atomix::sim
