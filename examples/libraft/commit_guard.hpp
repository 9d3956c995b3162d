// SPDX-License-Identifier: Apache-2.0
// Works around a bug of libraft 0.15.0, which README.md shows: a leader commits an entry of an
// earlier term as soon as a majority has it. Raft forbids that (paper figure 8, thesis 3.6.2).
#pragma once

#include <algorithm>

#include "libraft.hpp"

namespace libraft_example {

class commit_guard {
 public:
  explicit commit_guard(struct raft& instance) : raft_(instance) {}

  // A new leader appends an entry of its own term. Returns an error code of libraft.
  int on_elected() {
    first_of_term_ = raft_last_index(&raft_) + 1;
    return raft_barrier(&raft_, &barrier_, [](struct raft_barrier*, int) {});
  }

  // An acknowledgement counts beyond the commit index only when both servers have stored that
  // entry.
  void filter(raft_message& message) const {
    if (message.type != RAFT_IO_APPEND_ENTRIES_RESULT) return;
    raft_append_entries_result& result = message.append_entries_result;
    if (result.rejected != 0 || result.last_log_index <= raft_.commit_index) return;
    if (std::min(result.last_log_index, raft_.last_stored) < first_of_term_)
      result.last_log_index = 0;
  }

 private:
  struct raft& raft_;
  struct raft_barrier barrier_ = {};
  raft_index first_of_term_ = 0;
};

}  // namespace libraft_example
