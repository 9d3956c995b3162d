// SPDX-License-Identifier: Apache-2.0
/// \file The messages that nodes exchange (paper figure 2, thesis 6.4 and 9.6).
#pragma once

#include "raft/core/entry.hpp"

#include <cstdint>
#include <variant>
#include <vector>

namespace atomix::raft {

enum class ballot : std::uint8_t { pre_vote = 0, vote = 1 };

struct vote_request {
  term_t term;  ///< for a pre-vote the term that the sender would campaign in
  entry_id last;
  ballot kind = ballot::vote;
  /// The leader asked for this election, so leader stickiness does not apply (thesis 4.2.3).
  bool handed_over = false;
  friend bool operator==(const vote_request&, const vote_request&) = default;
};

struct vote_reply {
  term_t term;  ///< granted: the term asked for; refused: the voter's own
  ballot kind = ballot::vote;
  bool granted = false;
  friend bool operator==(const vote_reply&, const vote_reply&) = default;
};

struct append_request {
  term_t term;
  entry_id previous;
  index_t commit;
  std::vector<entry> entries;
  friend bool operator==(const append_request&, const append_request&) = default;
};

struct append_reply {
  term_t term;
  bool accepted = false;
  /// Accepted: the last index known to match the leader's log *and durable here*.
  /// Refused: the index of `previous` in the request that is refused.
  index_t index;
  /// Refused: the last entry of ours that could still match (thesis 3.5, fast back-up).
  entry_id hint;
  friend bool operator==(const append_reply&, const append_reply&) = default;
};

/// Asserts leadership. Carries the read round that its answer confirms (thesis 6.4).
struct heartbeat {
  term_t term;
  index_t commit;  ///< never beyond what the follower is known to hold
  std::uint64_t round = 0;
  log_time time = {};  ///< the leader's log time, which an idle log does not show; none: not sent
  friend bool operator==(const heartbeat&, const heartbeat&) = default;
};

struct heartbeat_reply {
  term_t term;
  std::uint64_t round = 0;
  friend bool operator==(const heartbeat_reply&, const heartbeat_reply&) = default;
};

/// From a leader to the member that shall lead next: start an election at once (thesis 3.10).
struct timeout_now {
  term_t term;
  friend bool operator==(const timeout_now&, const timeout_now&) = default;
};

/// From a leader to a follower that needs entries which the leader's log has dropped. `behind` is
/// the entry after which that log begins. A follower that holds this entry answers with an
/// `append_reply`; any other needs a snapshot.
struct log_begins {
  term_t term;
  entry_id behind;
  index_t commit = {};  ///< as in a heartbeat; none: not sent
  friend bool operator==(const log_begins&, const log_begins&) = default;
};

// clang-format off
using message = std::variant<
    vote_request,
    vote_reply,
    append_request,
    append_reply,
    heartbeat,
    heartbeat_reply,
    timeout_now,
    log_begins>;
// clang-format on

struct outbound {
  node_id to;
  message body;
  friend bool operator==(const outbound&, const outbound&) = default;
};

}  // namespace atomix::raft
