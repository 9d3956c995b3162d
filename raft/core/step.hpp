// SPDX-License-Identifier: Apache-2.0
/// \file What goes into the protocol and what comes out of it.
#pragma once

#include "raft/core/message.hpp"

#include <cstdint>
#include <variant>
#include <vector>

namespace atomix::raft {

/// Reports the passing of time; one tick lasts `options::tick_ms`. The host may report up to
/// `core::quiet_ticks` + 1 ticks at once, but must do so before any other input.
/// `now_ms` is the host's monotonic clock. Only differences count. A `count` of 0 only tells the
/// time.
struct tick {
  std::uint64_t now_ms = 0;
  std::uint64_t count = 1;
};

struct received {
  node_id from;
  message body;
};

/// The answer to one non-empty save (of one `effects`, or of several that were merged): that save
/// and every earlier one are durable. `last` is the id of the last entry in it, or {0, 0} if it
/// held no entries but only hard state. Names term *and* index: a late answer must not vouch for an
/// entry that replaced the written one. An answer to an empty save is harmless and needless. Saves
/// complete in order.
struct saved {
  entry_id last;
};

struct proposal {
  entry_kind kind = entry_kind::command;
  shared_bytes data;
};

/// Appends all of `proposals`, in this order, if this node leads; otherwise nothing happens.
struct propose {
  std::vector<proposal> proposals;
};

/// Asks for a linearizable read point; answered by a `read_grant` with the same number, or never if
/// this node does not lead or stops leading.
struct read {
  std::uint64_t id = 0;
};

/// The host has applied everything up to `index`: older entries may leave memory. `deadline` is the
/// next log time that its state machine waits for, if any. Every node gets this input, and the
/// leader acts on it.
struct applied {
  index_t index;
  log_time deadline;
};

/// Hands leadership over to the voter `to`; none: to the most up-to-date one. Nothing happens if
/// this node does not lead or no voter can take over. `status::successor` shows whether it is under
/// way: it ends after an election timeout at the latest, and proposals wait until then.
struct transfer {
  node_id to;
};

/// The first entry of a new cluster, with its configuration: the same bytes on all its members.
/// Nothing happens if this node has a log already.
struct found {
  shared_bytes configuration;
};

/// Asks for another configuration, by joint consensus if the voters change (thesis 4.3). Learners
/// become voters by themselves once they have caught up, successors in place of a voter. Nothing
/// happens unless `core::may_reconfigure` and the reachable members suffice for the change.
/// Requires: `target.outgoing` is empty.
struct reconfigure {
  configuration target;
};

/// The node continues with its log under another id, which no configuration names.
/// Requires: `status::has_forgotten`, and the host starts with that id from now on.
struct renumbered {
  node_id self;
};

/// The transport lost its connection to `peer`: if that was the leader, an election starts at once.
struct peer_lost {
  node_id peer;
};

/// Reports a durable snapshot of everything up to `start`. Entries up to there that the host has
/// applied may be deleted from storage. If the log does not reach that far, or holds another entry
/// there, it restarts after the snapshot, and the host continues from the snapshot's state.
struct snapshot_kept {
  log_start start;
};

/// Answer to `effects::loads`: entries from storage, contiguous from what was asked for. Each
/// request is answered once; no entries if storage could not read.
struct loaded {
  node_id peer;
  std::vector<entry> entries;
};

// clang-format off
using input = std::variant<
    tick,
    received,
    saved,
    propose,
    read,
    applied,
    peer_lost,
    loaded,
    transfer,
    found,
    reconfigure,
    renumbered,
    snapshot_kept>;
// clang-format on

struct read_grant {
  std::uint64_t id = 0;
  index_t index;  ///< answer once applied up to here
  friend bool operator==(const read_grant&, const read_grant&) = default;
};

/// Asks the host to read about `bytes_max` bytes of entries from `from` on, and to feed `loaded`
/// back in.
struct load_request {
  node_id peer;
  index_t from;
  std::size_t bytes_max = 0;
  friend bool operator==(const load_request&, const load_request&) = default;
};

/// What the host must do, in this order. Nothing may be skipped.
///
/// A message in `after_save` may be addressed to the node itself: a candidate's own vote. The host
/// feeds it back in as `received{self, ...}` at the moment it would have sent it: so it counts
/// exactly when it is durable. Everything else in `urgent` and `after_save` goes to other nodes.
struct effects {
  std::vector<outbound> urgent;      ///< may leave at once: they promise nothing
  save_batch save;                   ///< unless empty: make durable, then feed `saved` back in
  std::vector<outbound> after_save;  ///< votes and acks: wait for this and every earlier save
  std::vector<entry> committed;      ///< apply in this order, each exactly once
  std::vector<read_grant> reads;     ///< answer once applied up to `read_grant::index`
  std::vector<load_request> loads;   ///< entries that left memory and a follower still needs
  node_id snapshot_from = {};        ///< not none: a snapshot is needed, and this leader has one
  [[nodiscard]] bool empty() const {
    return urgent.empty() && save.empty() && after_save.empty() && committed.empty()
           && reads.empty() && loads.empty() && snapshot_from.is_none();
  }
  friend bool operator==(const effects&, const effects&) = default;
};

}  // namespace atomix::raft
