// SPDX-License-Identifier: Apache-2.0
/// \file What the log is made of. Seen by storage and net as well.
#pragma once

#include "raft/base/ids.hpp"
#include "raft/base/member_kind.hpp"
#include "raft/base/shared_bytes.hpp"

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace atomix::raft {

/// Names one entry. "At least as up-to-date" (thesis 3.6.1) *is* this ordering.
struct entry_id {
  term_t term;
  index_t index;
  friend auto operator<=>(const entry_id&, const entry_id&) = default;
};

/// The numbers are on disk and on the wire: only append.
enum class entry_kind : std::uint8_t {
  term_start = 0,     ///< first entry of a leader's term (thesis 6.4); no data
  command = 1,        ///< data belongs to the state machine
  configuration = 2,  ///< data is an encoded `configuration`
  time = 3,           ///< only carries log time forward while the cluster is idle; no data
};

struct entry {
  entry_id id;
  entry_kind kind = entry_kind::command;
  log_time time;  ///< stamped by the leader; never less than that of the entry before
  shared_bytes data;
  friend bool operator==(const entry&, const entry&) = default;
};

/// What must be durable before anything is promised (thesis 3.8).
struct hard_state {
  term_t term;
  node_id vote;  ///< none: has not voted in `term`
  friend bool operator==(const hard_state&, const hard_state&) = default;
};

/// The identity and the address of a member.
struct member_facts {
  std::string uuid;  ///< of its data directory; empty: not known yet
  std::string name;
  std::string address;                ///< where others reach it, "host:port"
  std::set<std::string> offers = {};  ///< features that its program has, and that are not on
  friend bool operator==(const member_facts&, const member_facts&) = default;
};

/// The members of a cluster. While `outgoing` is not empty the configuration is joint (thesis 4.3).
struct configuration {
  std::set<node_id> voters;
  std::set<node_id> outgoing;
  std::set<node_id> learners;
  /// Maps each learner that will replace a voter, once it has caught up, to that voter. Needs
  /// `cluster`.
  std::map<node_id, node_id> successors;
  // The remaining fields are other things that the cluster has agreed on. The protocol carries them
  // without reading them.
  std::string cluster;  ///< the cluster's UUID; empty: these fields are unknown, as in format 1
  std::map<node_id, member_facts> members;      ///< for all voters and learners
  std::set<std::string> features;               ///< the features that are on; all members have them
  std::map<std::string, std::uint64_t> limits;  ///< the limits that affect what entries mean
  index_t restored_at;  ///< where the log began after a restore or recovery; none: there was none
  /// Learners that never become voters by themselves: passive or reserve. Needs `cluster`.
  std::map<node_id, member_kind> spares = {};
  /// The index of the empty snapshot with which the cluster was created; none: it had entry 1.
  index_t founded_at = {};
  /// With `restored_at`: the UUID of the cluster that the data came from. Empty: not known.
  std::string restored_from = {};

  [[nodiscard]] member_kind kind_of(node_id member) const {
    const auto found = spares.find(member);
    return found == spares.end() ? member_kind::active : found->second;
  }
  friend bool operator==(const configuration&, const configuration&) = default;
};

/// One durable write. Entries replace whatever the log held from `entries.front()` on.
struct save_batch {
  bool state_changed = false;
  hard_state state;  ///< meaningful if `state_changed`
  std::vector<entry> entries;
  /// If set, the log first drops all its entries and restarts after this index, which a snapshot
  /// covers.
  index_t begins_behind = {};
  [[nodiscard]] bool empty() const {
    return !state_changed && entries.empty() && begins_behind.is_none();
  }
  friend bool operator==(const save_batch&, const save_batch&) = default;
};

/// The last entry that a snapshot covers, and the log time and configuration at that entry.
struct log_start {
  entry_id id;    ///< {0, 0}: there is no snapshot
  log_time time;  ///< of that entry
  /// The entry that holds the configuration at that point; none: there was none.
  index_t configured;
  configuration members;  ///< meaningful only if `configured` is set
  /// For a restore of the snapshot; the protocol does not read it. Empty: not recorded.
  std::string cluster_name = {};
  friend bool operator==(const log_start&, const log_start&) = default;
};

/// What a restarted node starts from: exactly what its media hold.
struct recovered_state {
  hard_state state;
  std::vector<entry> entries;  ///< contiguous, beginning after `start`
  log_start start = {};
  /// Describes the entries before `start` that the log still holds: the entry after which the log
  /// begins, then the first one of each later term. Empty: there are none.
  std::vector<entry_id> earlier = {};

  /// Returns the entry at `index`, or null if the log does not hold it.
  [[nodiscard]] const entry* find(index_t index) const {
    const std::uint64_t before = start.id.index.value() + 1;
    const bool is_there = index.value() >= before && index.value() - before < entries.size();
    return is_there ? &entries[static_cast<std::size_t>(index.value() - before)] : nullptr;
  }
};

}  // namespace atomix::raft
