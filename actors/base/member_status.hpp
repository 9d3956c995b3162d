// SPDX-License-Identifier: Apache-2.0
/// \file What a member reports: for `atomix status`, `atomix top`, metrics and the web page.
#pragma once

#include "raft/base/member_kind.hpp"
#include "raft/base/queue_level.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace atomix {

/// A histogram of the durations recorded since the process started.
struct latency_histogram {
  /// The inclusive upper bound of each bucket.
  static constexpr std::array<std::uint64_t, 15> bounds_us{
      100,
      250,
      500,
      1'000,
      2'500,
      5'000,
      10'000,
      25'000,
      50'000,
      100'000,
      250'000,
      500'000,
      1'000'000,
      2'500'000,
      10'000'000};
  /// The number of durations in each bucket, not cumulative. The last bucket has no upper bound.
  std::array<std::uint64_t, bounds_us.size() + 1> counts{};
  std::uint64_t sum_us = 0;  ///< of all recorded durations

  /// Records `count` operations that took `duration_us` each.
  void add(std::uint64_t duration_us, std::uint64_t count) {
    const auto bucket =
        std::lower_bound(bounds_us.begin(), bounds_us.end(), duration_us) - bounds_us.begin();
    counts[static_cast<std::size_t>(bucket)] += count;
    sum_us += duration_us * count;
  }
};

/// Leader changes and latencies that one member has seen.
struct member_activity {
  std::uint64_t leader_for_ms = 0;   ///< since this member learned of the present leader
  std::uint64_t leader_changes = 0;  ///< how many this process has seen
  latency_histogram writes;          ///< as the leader: from receiving a command to applying it
  latency_histogram syncs;           ///< the durations of log syncs
  std::uint64_t recent_sync_ms =
      0;  ///< the fastest of the last three syncs; 0 after a minute without a sync
};

/// A lock that is held, an election that has a leader, or a group that has members.
struct resource_holder {
  /// Limits the holders of each type, and the members of a group.
  static constexpr std::size_t reported_max = 200;

  std::string type,                       ///< of the resource, such as "lock"
      name;                               ///< the resource's name
  std::string holder;                     ///< the lock's holder, or the leader
  std::uint64_t token = 0;                ///< fencing token, epoch or term
  std::uint64_t count = 0;                ///< waiting sessions, candidates, members
  std::vector<std::string> members = {};  ///< a group's members
  std::uint64_t session = 0;              ///< of the holder or leader; 0: none
  std::string label = {};                 ///< of that session; only the leader knows it
};

/// A resource of another type, such as a semaphore or a queue.
struct resource_summary {
  /// A named statistic of the resource.
  struct figure {
    std::string name;         ///< such as "waiting"
    std::uint64_t value = 0;  ///< a count or a size
  };
  std::string type,                  ///< of the resource, such as "queue"
      name;                          ///< the resource's name
  std::vector<figure> figures = {};  ///< empty if its type reports none
  std::string sessions = {};  ///< the first sessions that hold the resource, or wait at a barrier
  std::string labels = {};    ///< of these sessions; only the leader knows them
};

/// A feature that some members support, but that is not turned on yet.
struct pending_feature {
  std::string name;                  ///< the name that `atomix upgrade status` prints
  std::vector<std::string> lacking;  ///< members that are not known to have it
};

/// The state of a resource differs from that of another member.
struct state_difference {
  std::string member,       ///< the name of the other member
      resource;             ///< the name of the resource
  std::uint64_t index = 0;  ///< of the entry after which they were compared
};

/// Resources that run an earlier version of their type, because their migration has thrown.
struct failed_migrations {
  std::uint64_t count = 0;  ///< of such resources
  std::string first = {};   ///< the name of the first such resource
};

/// Stores that have reached their quota, or are close to it.
struct full_stores {
  std::uint64_t count = 0;  ///< of such stores
  std::string first = {};   ///< the name of the first such store
};

/// A session, as the leader knows it. Address and label are empty if the client has not connected
/// to this leader.
struct session_info {
  /// Whether a client uses the session.
  enum class standing : std::uint8_t {
    connected,     ///< to the leader
    disconnected,  ///< it expires, unless its client comes back
    closed,        ///< by an administrator or the cluster: it expires in any case
  };
  std::uint64_t id = 0;                     ///< the session's id, which `lock::state` also shows
  standing state = standing::disconnected;  ///< see `standing`
  std::uint64_t timeout_ms = 0;             ///< as its client has chosen
  std::uint64_t left_ms = 0;                ///< time until it expires if its client stays silent
  std::string principal = {};               ///< empty without TLS
  std::string address = {};                 ///< of the client's last connection
  std::string label = {};                   ///< see `client_options::label`
};

/// Network traffic in bytes of frames, without TLS overhead and the hellos that a member sends.
struct traffic_counts {
  std::uint64_t from_clients = 0,  ///< requests
      to_clients = 0,              ///< replies, events and backups
      from_peers = 0,              ///< received from other members
      to_peers = 0;                ///< sent to other members
};

/// How many voters and passive members the leader aims for when it assigns member kinds.
struct balance_status {
  std::uint64_t quorum_hint = 0;   ///< voters; 0: balancing is off
  std::uint64_t backup_count = 0;  ///< passive members
  bool is_set = false;  ///< by `administration::set_balance`; otherwise it follows the options
  std::string unused_options = {};  ///< says which members' options disagree or are ignored
  /// Compares all fields.
  friend bool operator==(const balance_status&, const balance_status&) = default;
};

/// What only `replica::status` reports.
struct local_figures {
  std::uint64_t connections = 0;    ///< open client connections
  std::uint64_t denied = 0;         ///< requests denied by access rules
  std::vector<queue_level> queues;  ///< how full the bounded queues are
  /// Expiry of this member's certificate in Unix time; 0: no TLS.
  std::int64_t certificate_expires_s = 0;
  std::int64_t ca_expires_s = 0;  ///< expiry of the CA certificate that expires first, in Unix time
  bool tls_reload_failed = false;  ///< changed TLS files could not be loaded
  /// Queries answered for clients that chose this member, and for its own handles.
  std::uint64_t member_reads = 0;
  std::uint64_t reads = 0;  ///< all queries that it has answered
  /// How long atomic queries waited for a majority to confirm the leader.
  latency_histogram read_waits = {};
  traffic_counts traffic = {};         ///< since the process started
  std::uint64_t sessions_expired = 0;  ///< while this member led
  std::uint64_t refused_by_quota = 0,  ///< commands refused for the quota while this member led
      refused_by_disks = 0;            ///< commands refused for lack of disk space
};

/// Selects the optional parts of `replica::status`.
struct status_scope {
  bool with_holders = false;  ///< fill `holders` and `summaries`
  /// Report only the resources that this principal may read.
  std::optional<std::string> reader = std::nullopt;
};

/// Damaged files that a member has found since its process started.
struct damage_status {
  std::uint64_t found = 0;   ///< how many
  std::uint64_t mended = 0;  ///< how many of them it has replaced
  std::string cause = {};    ///< the last damage, with file and offset
  std::string action = {};   ///< what the member does about it, or has done
  /// When the member last finished reading all its files again. Empty: not yet.
  std::optional<std::uint64_t> scrubbed_ms_ago = {};
  bool may_pass = false;  ///< the damage is a read error, and the member soon reads its files again
};

/// How far a member is from the other voters, on the network and in its time of day.
struct distance_status {
  /// A time of day that differs by more is wrong.
  static constexpr std::int64_t clock_error_ms_max = 5'000;

  std::uint64_t majority_round_trip_ms = 0;  ///< to the nearest majority; 0 if it is not known
  std::uint64_t election_timeout_ms = 0;     ///< its own setting
  /// How far its time of day is ahead of the majority's. Empty if no other voter has told its own.
  std::optional<std::int64_t> clock_ahead_ms = {};
  std::uint64_t leader_round_trip_ms = 0;  ///< 0 if it is not known
};

/// The status of a member and, if it is the leader, of the other members.
struct member_status {
  /// One entry of the list of members.
  struct peer {
    std::string name;         ///< as in `replica_options::name`
    std::string address;      ///< "host:port" where others reach it
    std::uint64_t match = 0;  ///< last log index durable there, as the leader knows
    bool active = false;      ///< heard from within an election timeout
    bool learns = false;      ///< has no vote: it catches up, or is a spare
    std::uint64_t id = 0;     ///< 0: not known yet. A member and its replacement may share a name
    member_kind kind = member_kind::active;  ///< whether it votes and holds data
  };
  std::string cluster,                ///< the name of its cluster
      name,                           ///< its own name
      role,                           ///< its Raft role, such as "follower"; for a spare, its kind
      leader,                         ///< the leader's name; empty if it knows none
      version;                        ///< the version of Atomix that it runs
  std::uint64_t term = 0,             ///< its current Raft term
      commit = 0,                     ///< the highest log index that it knows is committed
      applied = 0,                    ///< the highest log index that it has applied
      last = 0;                       ///< the index of the last entry in its log
  std::uint64_t log_time_ms = 0,      ///< the replicated clock: see `log_time`
      sessions = 0,                   ///< the number of open sessions
      resources = 0;                  ///< the number of resources
  std::vector<peer> members;          ///< of the cluster, as this member knows them
  std::uint64_t log_bytes = 0;        ///< the size of its log files
  std::uint64_t snapshot = 0;         ///< log index of its newest snapshot; 0: none
  std::uint64_t snapshot_bytes = 0;   ///< about the size of the state
  bool snapshot_in_progress = false;  ///< a snapshot is being taken or fetched
  member_activity activity = {};      ///< leader changes and latencies
  std::vector<resource_holder> holders = {};  ///< if asked for; as far as the member has applied
  local_figures local = {};                   ///< filled only by `replica::status`
  std::uint64_t id = 0;                       ///< its Raft node id; a replacement gets a new one
  std::uint64_t leader_id = 0;                ///< 0: it knows no leader
  std::string cluster_uuid = {};   ///< empty: it is in no cluster yet, or its log is of format 1
  std::string trouble = {};        ///< why it is not a member or has no leader, if known
  bool members_change = false;     ///< it leads, and a change of members is not committed yet
  bool directory_is_gone = false;  ///< its data directory was deleted or moved while it runs
  /// The features that `administration::finish_upgrade` has yet to turn on.
  std::vector<pending_feature> pending_features = {};
  /// The first difference found with each other member.
  std::vector<state_difference> differences = {};
  std::uint64_t machine_exceptions = 0;  ///< since the process started
  failed_migrations unmigrated = {};     ///< resources whose migration has failed
  std::uint64_t quota_bytes = 0;         ///< the limit on the size of the state; 0: none
  std::string refuses_data = {};  ///< on a leader that refuses commands that add data: the reason
  bool log_lacks_room = false;    ///< its disk is full
  /// Filled with `holders`: at most `resource_holder::reported_max` of each type.
  std::vector<resource_summary> summaries = {};
  full_stores full = {};           ///< as far as the member has applied
  std::string cluster_alias = {};  ///< a second name for `cluster`; empty: none
  /// Free space on the disk of the data directory. Empty if the member has no directory.
  std::optional<std::uint64_t> disk_free_bytes = {};
  /// Size of a snapshot that does not fit in the free space; 0: none.
  std::uint64_t unfit_snapshot_bytes = 0;
  /// The oldest sessions, at most `resource_holder::reported_max`. Only the leader fills it, along
  /// with `holders`, and only for administrators.
  std::vector<session_info> session_list = {};
  /// Filled with `holders`, for administrators: how many resources there are of each type.
  std::vector<resource_summary::figure> resource_counts = {};
  balance_status balance = {};    ///< as this member sees it; ask the leader
  damage_status damage = {};      ///< of its own files
  distance_status distance = {};  ///< from the other voters
  /// The name of a store that refuses calls, because an import is unfinished; empty: none.
  std::string unfinished_import = {};
};

}  // namespace atomix
