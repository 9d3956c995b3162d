// SPDX-License-Identifier: Apache-2.0
// The committed entries that wait for their run.
#include "actors/applier/log_applier.hpp"

#include "instrumentation/constant.hpp"
#include "instrumentation/probe.hpp"
#include "raft/core/log_view.hpp"

#include <algorithm>
#include <iterator>

namespace atomix::actors {

void log_applier::add(std::vector<raft::entry> committed) {
  if (!backlog_.empty()) sometimes(probe::applier_behind);
  std::move(committed.begin(), committed.end(), std::back_inserter(backlog_));
}

absl::Status log_applier::check_backlog(const raft::mapped_entries& mapped) {
  // The copy stays in the processor's cache.
  const std::size_t bytes_max = drawn(constant::checked_backlog_bytes, 256U << 10U);
  const index_t next = backlog_.front().id.index;
  if (!mapped.reaches(next)) checked_.reset();
  if (!mapped.reaches(next) || checked_.value_or(index_t{}) >= next) return absl::OkStatus();
  std::vector<raft::entry*> entries;
  std::size_t bytes = 0;
  for (auto e = backlog_.begin(); e != backlog_.end() && bytes < bytes_max; ++e) {
    entries.push_back(&*e);
    bytes += raft::log_view::cost(*e);
  }
  std::size_t intact = 0;
  absl::Status copied = mapped.copy(entries, intact);
  if (intact == 0) return copied;
  checked_ = entries[intact - 1]->id.index;
  return absl::OkStatus();
}

}  // namespace atomix::actors
