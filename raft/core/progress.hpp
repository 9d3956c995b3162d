// SPDX-License-Identifier: Apache-2.0
/// \file What the leader believes about one follower. Knows no log and sends nothing.
#pragma once

#include "raft/core/entry.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>

namespace atomix::raft {

/// Two modes. *Probe*: the leader does not know where the logs meet and asks with one append at a
/// time. *Replicate*: it knows, and sends ahead of the answers (thesis 10.2.1), bounded in bytes.
///
///            accepted                      ┌──────────┐
///   probe ─────────────────► replicate     │ every timed heartbeat looks whether anything moved;
///     ▲   refused, stalled, peer lost │    │ its answer then starts a repetition
///     └───────────────────────────────┘    └──────────┘
class progress {
 public:
  explicit progress(index_t next) : next_(next) {}

  [[nodiscard]] index_t match() const { return match_; }
  [[nodiscard]] std::size_t inflight_bytes() const { return inflight_bytes_; }
  [[nodiscard]] index_t next() const { return next_; }
  [[nodiscard]] bool probing() const { return probing_; }
  [[nodiscard]] bool may_send(std::size_t inflight_bytes_max) const {
    return !waiting_ && !loading_ && (inflight_.empty() || inflight_bytes_ < inflight_bytes_max);
  }

  /// For invariants: whether the window counts no bytes unless an append is in flight.
  [[nodiscard]] bool counts_what_is_under_way() const {
    return !inflight_.empty() || inflight_bytes_ == 0;
  }

  /// Records that an append that ends with `last` is sent now.
  void sent(index_t last, std::size_t bytes);
  /// Records that the follower durably holds everything up to `index`.
  void accepted(index_t index);
  /// Records that the follower refused the append after `previous`; the logs may match right before
  /// `retry`. Refusals that earlier answers have made obsolete change nothing.
  void refused(index_t previous, index_t retry);
  /// Records that the entries that the follower needs are gone from the leader's log, and that it
  /// is being told so.
  void out_of_reach();
  /// Treats the appends in flight as lost. The leader probes again when it next hears from the
  /// follower.
  void lost();

  /// Records that a timed heartbeat is sent. If there was no progress since the previous one, its
  /// answer triggers a resend. Heartbeats for reads are too frequent to serve for this.
  void heartbeat_due();
  /// Returns whether to send again, from the last known common entry on.
  [[nodiscard]] bool heartbeat_answered();

  void load_started() { loading_ = true; }
  /// `found` is false if storage returned no entries. The leader then waits for the next heartbeat.
  void load_ended(bool found);

  std::uint64_t heard_tick = 0;  ///< the leader's tick count when it last heard of the follower
  std::uint64_t round = 0;       ///< the last read round that the follower confirmed
  bool is_near = false;          ///< it was in the majority that ended the last read round
  bool is_lost = false;          ///< its connection has ended since it was last heard
  bool learns = false;           ///< a learner: it is sent only committed entries
  bool is_reserve = false;       ///< it is sent only heartbeats

 private:
  struct flight {
    index_t last;
    std::size_t bytes = 0;
  };

  void probe_from(index_t next);

  index_t match_;
  index_t next_;                    // > match_
  std::deque<flight> inflight_;     // ascending; empty while probing
  std::size_t inflight_bytes_ = 0;  // sum over inflight_
  index_t oldest_at_heartbeat_;     // inflight_.front().last when the last heartbeat left
  bool probing_ = true;
  bool waiting_ = false;  // sends nothing until an answer comes
  bool loading_ = false;  // storage is reading for this follower
  bool repeat_ = false;   // the next heartbeat answer triggers a resend
};

}  // namespace atomix::raft
