// SPDX-License-Identifier: Apache-2.0
/// \file What a data directory must hold, without files: the model of the storage drill.
#pragma once

#include "raft/core/entry.hpp"

#include <string>
#include <vector>

namespace atomix::sim {

class storage_model {
 public:
  void append(const raft::save_batch& batch);
  /// If the log does not hold the snapshot's last entry, it restarts after the snapshot.
  void add_snapshot(const raft::log_start& snapshot);

  [[nodiscard]] const raft::hard_state& state() const { return state_; }
  [[nodiscard]] raft::entry_id last() const;
  /// Returns the entry, or null if it is not in the log, or the log restarted after it.
  [[nodiscard]] const raft::entry* find(index_t index) const;
  /// {0, 0} if there is none.
  [[nodiscard]] const raft::log_start& newest_snapshot() const { return newest_; }
  [[nodiscard]] const raft::log_start& older_snapshot() const { return older_; }
  /// Whether the log leads from the older snapshot to the newest one.
  [[nodiscard]] bool has_fallback() const { return older_.id.index >= base_.index; }

  /// Says what is wrong with a recovery that must begin with this snapshot; empty if nothing is.
  [[nodiscard]] std::string difference(
      const raft::recovered_state& found, const raft::log_start& snapshot) const;
  /// Whether these are the entries of the log from `first` on.
  [[nodiscard]] bool holds(const std::vector<raft::entry>& entries, index_t first) const;

 private:
  [[nodiscard]] bool agrees_on_earlier_terms(const raft::recovered_state& found) const;

  raft::hard_state state_;
  raft::entry_id base_;               // the entry after which the log last restarted
  std::vector<raft::entry> entries_;  // all since then, even if the log was cut
  raft::log_start newest_;
  raft::log_start older_;
};

}  // namespace atomix::sim
