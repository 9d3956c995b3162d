// SPDX-License-Identifier: Apache-2.0
/// \file The log as the core sees it: the terms of all entries, and the newer entries themselves.
/// Storage holds the rest.
#pragma once

#include "raft/core/entry.hpp"

#include <cstdint>
#include <deque>
#include <vector>

namespace atomix::raft {

/// Terms take one record per leader, so `term_at` knows every index at hardly any cost; entries
/// leave memory once they are applied, durable and more than the cache may hold.
///
/// The log may begin after a snapshot. All that a snapshot covers is committed, so every node
/// agrees on those entries.
class log_view {
 public:
  /// All that was recovered is durable, and its entries are kept until they are applied.
  explicit log_view(recovered_state recovered);

  [[nodiscard]] entry_id last() const { return last_; }
  [[nodiscard]] log_time last_time() const;
  /// The last entry that was dropped from the log; {0, 0} if none was.
  [[nodiscard]] entry_id begin() const { return begin_; }
  [[nodiscard]] index_t first_cached() const { return first_cached_; }
  [[nodiscard]] index_t durable() const { return durable_; }

  /// Returns the term of an entry; none for index 0, after the last entry, and before `begin()`.
  [[nodiscard]] term_t term_at(index_t index) const;
  /// Whether the log holds exactly this entry, or a snapshot covers it. Always true for {0, 0}.
  [[nodiscard]] bool holds(entry_id id) const;
  /// Returns the last entry whose index and term do not exceed those of `bound`. That is where
  /// another log that has `bound` may match ours (thesis 3.5). {0, 0}: it lies before our log
  /// begins.
  [[nodiscard]] entry_id last_within(entry_id bound) const;

  /// Requires: `index` is cached.
  [[nodiscard]] const entry& at(index_t index) const;
  /// Returns the entries from `from` to `to`: as many as fit into `bytes_max`, and at least one if
  /// there is one.
  /// Requires: `from` is cached or directly follows the last entry; `to` is not after the last
  ///           entry.
  [[nodiscard]] std::vector<entry> slice(index_t from, std::size_t bytes_max, index_t to) const;

  /// Requires: `e` follows the last entry.
  void append(entry e);
  /// Drops the entries up to `last_gone`, as storage does.
  /// Requires: the log holds that entry, and it is applied.
  void begin_behind(entry_id last_gone);
  /// Forgets `from` and all later entries. Requires: `from` and the entry before it are cached.
  void truncate(index_t from);
  /// Records that a save that ended with `last` is durable. Late answers for replaced entries
  /// change nothing.
  void note_saved(entry_id last);
  /// Evicts the oldest entries from memory until at most `bytes_max` remain; keeps everything from
  /// `applied` on, and all that is not durable.
  void trim(index_t applied, std::size_t bytes_max);

  /// An entry's size for limits: its data plus a fixed overhead.
  [[nodiscard]] static std::size_t cost(const entry& e) { return e.data.size() + 32; }

 private:
  struct run {
    index_t first;
    term_t term;
  };

  entry_id begin_;
  log_time recovered_time_;  // the time of the last entry, used while the cache is empty
  std::vector<run> runs_;    // ascending in index and term; covers begin_.index .. last_.index
  std::deque<entry> cache_;  // contiguous: first_cached_ .. last_.index
  index_t first_cached_{1};
  std::size_t cache_bytes_ = 0;
  entry_id last_;
  index_t durable_;
};

}  // namespace atomix::raft
