// SPDX-License-Identifier: Apache-2.0
// Works around a bug of libraft 0.15.0, which README.md shows: a follower acknowledges its whole
// log, also the stale entries behind the last one that the leader has sent.
#pragma once

#include <algorithm>

#include "libraft.hpp"

namespace libraft_example {

class reply_guard {
 public:
  void on_receive(const raft_message& message) {
    matched_before_ = matched_;
    if (message.type == RAFT_IO_APPEND_ENTRIES) {
      const raft_append_entries& append = message.append_entries;
      offer(append.term, append.prev_log_index + append.n_entries);
    } else if (message.type == RAFT_IO_INSTALL_SNAPSHOT) {
      offer(message.install_snapshot.term, message.install_snapshot.last_index);
    }
  }

  // The follower acknowledges only what it has accepted from the leader of its term.
  void filter(raft_message& message) {
    if (message.type != RAFT_IO_APPEND_ENTRIES_RESULT) return;
    raft_append_entries_result& result = message.append_entries_result;
    if (result.rejected != 0) {
      matched_ = matched_before_;  // libraft rejects a message while it receives it
    } else {
      result.last_log_index = std::min(result.last_log_index, result.term == term_ ? matched_ : 0);
    }
  }

 private:
  void offer(raft_term term, raft_index last) {
    if (term < term_) return;
    if (term > term_) matched_ = matched_before_ = 0;
    term_ = term;
    matched_ = std::max(matched_, last);
  }

  raft_term term_ = 0;
  raft_index matched_ = 0;  // up to here the log equals that of the leader of `term_`
  raft_index matched_before_ = 0;
};

}  // namespace libraft_example
