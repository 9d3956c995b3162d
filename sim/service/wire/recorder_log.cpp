// SPDX-License-Identifier: Apache-2.0
#include "sim/service/wire/recorder_log.hpp"

#include "sim/service/wire/wire_words.hpp"

#include "raft/base/crc32c.hpp"

#include <utility>

namespace atomix::sim {
namespace {

/// Records `at` for `lane`, unless it has a time already.
void note_time(std::vector<std::optional<sim_time>>& times, std::size_t lane, sim_time at) {
  if (times.size() <= lane) times.resize(lane + 1);
  if (!times[lane]) times[lane] = at;
}

}  // namespace

recorder_log::slot* recorder_log::at(index_t index) {
  if (index.value() <= skipped_) return nullptr;
  while (slots_.end() < index.value() - skipped_)
    slots_.add({});
  return slots_.find(index.value() - skipped_ - 1);
}

std::size_t recorder_log::number_of(slot& s, const raft::entry& e) const {
  const std::uint32_t check = crc32c(e.data.view());
  for (std::size_t i = 0; i < s.versions.size(); ++i) {
    if (s.versions[i].term == e.id.term && s.versions[i].check == check) return i;
  }
  s.versions.push_back({e.id.term, check, content_words(e, more_), {}, {}, {}});
  return s.versions.size() - 1;
}

/// Records that from `at` on the lane holds `version` in this slot. The version may be `nothing`.
void recorder_log::hold(slot& s, std::size_t lane, std::size_t version, sim_time at) {
  if (s.held.size() <= lane) s.held.resize(lane + 1, nothing);
  const std::size_t before = std::exchange(s.held[lane], version);
  if (before == version) return;
  if (before != nothing) note_time(s.versions[before].replaced, lane, at);
  if (version == nothing) return;
  auto& now = s.versions[version];
  note_time(now.saved, lane, at);
  if (now.replaced.size() > lane) now.replaced[lane].reset();
}

void recorder_log::saved(
    std::size_t lane, const std::vector<raft::entry>& entries, sim_time at_time) {
  for (const raft::entry& e : entries) {
    slot* const s = at(e.id.index);
    if (s != nullptr) hold(*s, lane, number_of(*s, e), at_time);
  }
  if (entries.empty()) return;
  for (std::uint64_t i = entries.back().id.index.value() - skipped_; i < slots_.end(); ++i) {
    slot* const s = slots_.find(i);
    if (s != nullptr) hold(*s, lane, nothing, at_time);
  }
}

void recorder_log::committed(std::size_t lane, const raft::entry& e, sim_time at_time) {
  slot* const s = at(e.id.index);
  if (s == nullptr) return;
  note_time(s->versions[number_of(*s, e)].committed, lane, at_time);
}

void recorder_log::fill(run_record& record) {
  const std::uint64_t dropped = slots_.dropped();
  if (dropped > 0)
    record.left_out.push_back("the first " + std::to_string(dropped) + " entries of the log");
  std::uint64_t index = skipped_ + dropped;
  for (slot& s : slots_.items()) {
    ++index;
    for (version& v : s.versions) {
      record.entries.push_back(
          {index,
           v.term.value(),
           std::move(v.text),
           std::move(v.saved),
           std::move(v.replaced),
           std::move(v.committed)});
    }
  }
}

}  // namespace atomix::sim
