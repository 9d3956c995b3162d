// SPDX-License-Identifier: Apache-2.0
/// \file The Raft protocol of one node as a function. Owned by one actor.
#pragma once

#include "raft/core/step.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace atomix::raft {

/// Log time stops when the leader has waited this long for its next commit, and continues at that
/// commit.
inline constexpr std::uint64_t commit_wait_ms_max = 500;

/// Times are in ticks of `tick_ms`. Requires: heartbeat_ticks < election_ticks.
struct options {
  node_id self;
  configuration initial;       ///< applies until the log has one; no voters: not known
  std::uint64_t seed = 0;      ///< the only source of randomness in the core
  std::uint64_t tick_ms = 10;  ///< how long a `tick` is
  /// The shortest election timeout. Without a leader it is drawn from [base, 2 * base) (thesis
  /// 3.4), and doubles up to three times while votes arrive too late.
  unsigned election_ticks = 40;
  unsigned heartbeat_ticks = 8;  ///< pause between heartbeats
  /// The most data in one append; at least one entry is sent.
  std::size_t append_bytes_max = 1U << 20U;
  std::size_t inflight_bytes_max = 8U << 20U;  ///< unacknowledged data per follower
  std::size_t cache_bytes_max = 64U << 20U;    ///< applied entries kept in memory for followers
};

enum class role_name : std::uint8_t { follower, pre_candidate, candidate, leader, learner };
[[nodiscard]] std::string_view to_string(role_name name);

struct peer_status {
  index_t match;        ///< the last index that is durable on the peer, as far as the leader knows
  bool active = false;  ///< heard from within an election timeout, and not lost since
  std::size_t inflight_bytes = 0;  ///< sent and not acknowledged
  /// Time since it was last heard; at most since this node began to lead.
  std::uint64_t silent_ms = 0;
  /// It has the last heartbeat's commit index; a learner was sent that much.
  bool has_caught_up = false;
};

/// Read-only view for status pages, invariants and the simulator.
struct status {
  node_id self;
  role_name role = role_name::follower;
  hard_state state;
  node_id leader;  ///< none if unknown
  index_t commit;
  entry_id last;
  log_time now;  ///< leader: what the next entry is stamped with; others: time of the last entry
  node_id successor;  ///< the member that this leader is handing over to; none: no transfer
  /// The node has lost entries that it acknowledged, so it may have forgotten votes too. It takes
  /// no part in the protocol until it is `renumbered`.
  bool has_forgotten = false;
};

class core {
 public:
  /// Starts as a follower from what was recovered. Requires: `options.self` is not none.
  core(const options& options, recovered_state recovered);
  ~core();
  core(core&&) noexcept;
  core& operator=(core&&) noexcept;

  /// Takes one input and returns everything that follows from it.
  /// Touches no clock, disk, socket, thread or global: equal state and equal input give equal
  /// effects. Invariants are checked after every step; a broken one stops the process.
  [[nodiscard]] effects step(const input& in);

  [[nodiscard]] status view() const;
  /// Returns how many of the next ticks will have no effect, if each takes `tick_ms` and no other
  /// input comes. An idle host may sleep through them.
  [[nodiscard]] std::uint64_t quiet_ticks() const;

  /// The last entry that is known to be on this node's own disk.
  [[nodiscard]] index_t durable() const;
  /// What this leader knows of the other members; empty if this node does not lead.
  [[nodiscard]] std::map<node_id, peer_status> peers() const;
  /// The configuration in force, whether it is committed or not.
  [[nodiscard]] const configuration& members() const;
  /// The entry that holds the configuration in force; {0, 0} if that is `options::initial`.
  [[nodiscard]] entry_id configured_by() const;
  /// Whether the configuration names this node, and not only through an entry that may still be
  /// lost.
  [[nodiscard]] bool is_member() const;
  /// Whether the configuration is committed and not joint, so that no change is under way.
  [[nodiscard]] bool is_settled() const;
  /// Whether the configuration gives a cluster of format 1 its UUID, and is not committed yet.
  [[nodiscard]] bool is_cluster_tentative() const;
  /// Whether this node leads, and may start another change of the configuration now.
  [[nodiscard]] bool may_reconfigure() const;
  /// Whether the members that this leader hears from are enough to change to `target`.
  [[nodiscard]] bool can_carry(const configuration& target) const;
  /// As above, counting only members that it has heard from in the last `ms` milliseconds.
  [[nodiscard]] bool can_carry(const configuration& target, std::uint64_t ms) const;
  /// Returns a read index without a round of heartbeats, if this leader and `supporter` are a
  /// majority. Requires: `supporter` was in `term` at some time after the read began.
  [[nodiscard]] std::optional<index_t> read_index_with(node_id supporter, term_t term) const;
  /// The entry's term, if the log still knows the entry (for checkers).
  [[nodiscard]] term_t term_at(index_t index) const;
  /// Whether the log holds exactly this entry, or a snapshot covers it.
  [[nodiscard]] bool holds(entry_id id) const;
  /// The oldest entry that is in memory (for checkers).
  [[nodiscard]] index_t first_cached() const;
  /// Returns the entries that the host has not applied yet, committed or not. Proposals that wait
  /// for a transfer of leadership follow, without an id: new proposals are appended after them.
  [[nodiscard]] std::vector<entry> unapplied() const;

 private:
  struct state;
  std::unique_ptr<state> state_;
};

/// Appends `more` to `first`, so that several steps need one round of I/O. Order within each kind
/// is kept, and everything in `after_save` waits for the joint save.
void merge(effects& first, effects more);

}  // namespace atomix::raft
