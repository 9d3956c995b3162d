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

/// The numbers are on disk and on the wire: only add.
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

/// How a member is told from others, and found.
struct member_facts {
  std::string uuid;  ///< of its data directory; empty: never heard of
  std::string name;
  std::string address;                ///< where others reach it, "host:port"
  std::set<std::string> offers = {};  ///< features that its program has, and that are not on
  friend bool operator==(const member_facts&, const member_facts&) = default;
};

/// Who counts. While `outgoing` is not empty the configuration is joint (thesis 4.3).
struct configuration {
  std::set<node_id> voters;
  std::set<node_id> outgoing;
  std::set<node_id> learners;
  /// Learners that replace a voter when they have caught up, and that voter. Needs `cluster`.
  std::map<node_id, node_id> successors;
  // What the cluster has agreed on besides. The protocol carries it and does not read it.
  std::string cluster;  ///< UUID of the cluster; empty: none of this is known, as in format 1
  std::map<node_id, member_facts> members;      ///< of all above
  std::set<std::string> features;               ///< that are on: all members have them
  std::map<std::string, std::uint64_t> limits;  ///< that change what entries mean
  index_t restored_at;  ///< where the log began after a restore or recovery; none: there was none
  /// Learners that never become voters by themselves: passive or reserve. Needs `cluster`.
  std::map<node_id, member_kind> spares = {};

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
  /// Before all that, the log loses its entries and begins anew behind this one, as a snapshot
  /// stands for everything up to there; none: it goes on.
  index_t begins_behind = {};
  [[nodiscard]] bool empty() const {
    return !state_changed && entries.empty() && begins_behind.is_none();
  }
  friend bool operator==(const save_batch&, const save_batch&) = default;
};

/// The last entry that a snapshot stands for, and what held then.
struct log_start {
  entry_id id;            ///< {0, 0}: there is no snapshot
  log_time time;          ///< of that entry
  index_t configured;     ///< the entry that brought the members then; none: no entry had
  configuration members;  ///< meaningful if one had
  friend bool operator==(const log_start&, const log_start&) = default;
};

/// What a restarted node starts from: exactly what its media hold.
struct recovered_state {
  hard_state state;
  std::vector<entry> entries;  ///< contiguous, from the one after `start` on
  log_start start = {};
  /// What the log still holds of what is before: the entry behind which it begins, then the first
  /// one of each later term. Empty: nothing.
  std::vector<entry_id> earlier = {};

  /// Null if the log does not hold it.
  [[nodiscard]] const entry* find(index_t index) const {
    const std::uint64_t before = start.id.index.value() + 1;
    const bool is_there = index.value() >= before && index.value() - before < entries.size();
    return is_there ? &entries[static_cast<std::size_t>(index.value() - before)] : nullptr;
  }
};

}  // namespace atomix::raft
