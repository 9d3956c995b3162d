// SPDX-License-Identifier: Apache-2.0
/// \file What a replica is told at its start, and what it publishes of itself.
#pragma once

#include "actors/rules/damage_record.hpp"
#include "actors/rules/membership_setup.hpp"

#include "net/address.hpp"
#include "net/tls_options.hpp"
#include "resources/host/machine_registry.hpp"
#include "resources/host/session_table.hpp"

#include "raft/core/core.hpp"
#include "raft/storage/log.hpp"

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::actors {

struct member {
  std::string name;
  net::address address;
};

/// Derives a node id from the UUID of a data directory; in a log of format 1, from the member's
/// name.
[[nodiscard]] node_id id_of(std::string_view text);

/// Builds a version 4 UUID (RFC 4122) from two random numbers.
[[nodiscard]] std::string uuid_of(std::uint64_t a, std::uint64_t b);

/// Limits on the unanswered commands of one client connection, and separately on its queries. This
/// library's clients stay within half of them (`session_options`).
struct connection_limits {
  std::size_t calls_max = 131'072;
  std::size_t bytes_max = 128U << 20U;
};

struct scrub_setup {
  std::chrono::milliseconds every{300'000};  ///< see `replica_options::scrub_interval`
  std::size_t step_bytes = 1U << 20U;        ///< read at once
};

struct replica_setup {
  std::string cluster = "atomix";  ///< nodes and clients of another cluster are refused
  std::string name;                ///< one of `members`
  std::vector<member> members;     ///< the initial members; later the log decides
  std::vector<net::address> join;  ///< of members of a cluster that this one is to join
  std::string replaces;  ///< the member that it replaces there; empty: at most its former self
  std::string address;   ///< where others reach it; empty: as `members` say
  bool no_new_cluster = false;  ///< with an empty directory, it waits for `atomix init`
  net::address listen;          ///< where peers and clients connect
  std::string directory;        ///< data directory
  std::string uuid;             ///< for a new data directory; empty: random
  std::uint64_t segment_bytes = 64U << 20U;
  raft::durability durability = raft::durability::disk;
  /// The types of resources this replica knows: the same on every member.
  resources::machine_registry registry = resources::builtin_machines();
  /// Features that this member does not tell others of, as if its program lacked them:
  /// `feature_compares`, and in tests logged features.
  std::set<std::string> withheld;
  /// Must be the same on every member, and never change: with other limits the same log gives
  /// another state.
  resources::session_limits sessions;
  connection_limits connection;
  std::size_t frame_bytes_max = 1U << 20U;  ///< a batch of answers is cut into frames of this size
  raft::options timing;                     ///< `self`, `initial` and `seed` are filled in
  /// A snapshot is taken once the log has grown by this much, and by the size of the last snapshot.
  std::uint64_t snapshot_bytes = 64U << 20U;
  std::size_t slice_bytes = 0;  ///< of a snapshot, encoded at once; 0: follows `snapshot_bytes`
  std::size_t part_bytes = 0;   ///< of a snapshot, in one frame; 0: follows `frame_bytes_max`
  std::optional<tls_mode> tls;  ///< of the transport; none: it has no TLS
  std::string shared_name;      ///< see `tls_options`
  std::chrono::milliseconds slow_request{0};  ///< longer requests are logged; 0: none
  /// How often a leader has the members compare a slice of their states.
  std::chrono::milliseconds compare_every{1'000};
  std::size_t compared_bytes = 256U << 10U;  ///< in one such slice
  std::uint64_t quota_bytes = 2ULL << 30U;   ///< of a cluster that this member founds; 0: none
  // These five as in `replica_options`.
  balance_goal balance;
  std::chrono::milliseconds replace_after{300'000};
  member_kind kind = member_kind::active;
  bool is_in_memory = false;
  bool machine_thread = false;
  std::string cluster_alias;  ///< a second name for `cluster`; empty: none
  scrub_setup scrub;
  /// Called once with the reason why the replica cannot go on: failed_precondition – it was
  /// removed, or must not run; unknown – an exception; others – its disk failed.
  std::function<void(const absl::Status& why)> on_failure;
};

/// The part of a replica's state that code outside the actors can read.
struct replica_view {
  raft::status raft;
  index_t applied;
  std::vector<known_member> members;
  std::map<node_id, std::string> names;  ///< the names of all nodes that it has heard of
  std::set<std::string> heard;           ///< the names of the connected nodes
  /// Why there is no cluster or leader yet, if empty directories are the cause.
  std::string missing;
  bool directory_is_gone = false;
  std::shared_ptr<damage_record> damage = std::make_shared<damage_record>();
};

}  // namespace atomix::actors
