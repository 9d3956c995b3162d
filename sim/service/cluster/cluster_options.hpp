// SPDX-License-Identifier: Apache-2.0
/// \file What a simulated cluster is made of.
#pragma once

#include "actors/session/session.hpp"
#include "sim/service/cluster/cluster_age.hpp"
#include "sim/world/engine/time.hpp"
#include "sim/world/hosts/simulated_host.hpp"

#include "resources/host/session_table.hpp"

#include "instrumentation/constant.hpp"
#include "raft/core/core.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace atomix::sim {

inline constexpr const char* cluster_name = "simulated";

/// The drill that follows a run, and the names of these numbers in scenario files.
inline constexpr std::uint64_t drill_of_kinds = 1;
inline constexpr std::uint64_t drill_of_reads = 2;
inline constexpr std::array<std::string_view, 3> drill_names{"none", "kinds", "reads"};

/// When the operator finishes an upgrade, and the names of these numbers in scenario files.
inline constexpr std::uint64_t finish_soon = 0;
inline constexpr std::uint64_t finish_after_faults = 1;
inline constexpr std::uint64_t finish_never = 2;
inline constexpr std::array<std::string_view, 3> finish_names{"soon", "after-faults", "never"};

/// The certificates of the members, in a run with access rules. The numbers are in scenario files.
inline constexpr std::uint64_t own_certificates = 1;
inline constexpr std::uint64_t shared_certificate = 2;
/// The `--quorum-hint` of replicas with options for balancing. No run has that many members.
inline constexpr std::uint64_t voters_of_options = 16;
/// The principal of the operator and of the clients of the workload.
inline constexpr const char* administrator_name = "root";

/// One actor of each replica may often be late, which widens races between
/// actors.
inline constexpr std::array starvable_actors{"gateway", "applier", "node"};

struct cluster_options : hardware_options {
  std::size_t replicas = 5;
  std::size_t clients = 3;
  raft::options timing;  ///< of every replica
  std::uint64_t session_timeout_ms = 5'000;
  std::uint64_t segment_bytes = 64U << 10U;  ///< of the replicas' logs
  /// Clients keep no more calls in flight than the cluster caches replies.
  resources::session_limits sessions;
  /// The most bytes of calls that each client has in flight.
  std::uint64_t calls_bytes_max = actors::session_options{}.outstanding_bytes_max;
  /// Batches of requests and of answers are cut into frames of this size.
  std::uint64_t frame_bytes_max = actors::session_options{}.frame_bytes_max;
  cluster_age before;
  /// Replicas (bits) that clients do not know at first. Ignored if it names all of them.
  std::uint64_t untold = 0;
  std::uint64_t clients_reopen = 0;  ///< 1: clients open the next session by themselves
  std::uint64_t format_1 = 0;        ///< 1: the log was written by programs that knew only format 1
  std::uint64_t blank = 0;  ///< 1: all disks are empty, and the operator runs `atomix init`
  /// Replicas (bits) that begin with an older version, see `server_programs`.
  /// They are upgraded one after the other.
  std::uint64_t older_programs = 0;
  /// 1: the older version has earlier machines. It lacks nothing else, unless it is of format 1.
  std::uint64_t older_types = 0;
  std::uint64_t upgrade_ms = 20'000;  ///< the longest time that a replica runs the older version
  std::uint64_t rollbacks = 0;        ///< replicas (bits) that roll back to it once
  std::uint64_t finish = finish_soon;
  std::uint64_t compare_ms = 1'000;            ///< see `replica_setup::compare_every`
  std::uint64_t compared_bytes = 256U << 10U;  ///< see `replica_setup`
  std::uint64_t snapshot_bytes = 64U << 10U;   ///< see `replica_setup`
  std::uint64_t slice_bytes = 0;               ///< see `replica_setup`
  std::uint64_t part_bytes = 0;                ///< see `replica_setup`
  std::uint64_t container_entries = 0;         ///< see `operator_client`. 0: it writes none
  std::uint64_t tiny_limits = 0;               ///< 1: the replicas have the tiny types too
  std::uint64_t machine_thread = 0;            ///< 1: see `replica_options`
  std::uint64_t scrub_ms = 1'600;              ///< the pause between two passes of the scrubber
  /// Clients (bits) that read at a replica, each at a different one.
  std::uint64_t member_readers = 0;
  /// Not 0: the run has TLS and access rules; see `rule_administrator`.
  std::uint64_t access_rules = 0;
  std::uint64_t storage_steps = 0;     ///< of the storage drill. 0: there is none
  std::uint64_t core_rounds = 0;       ///< of the core drill. 0: there is none
  std::uint64_t scripted_drill = 0;    ///< `drill_of_kinds`, `drill_of_reads`, or 0 for none
  std::uint64_t audit_rounds = 0;      ///< rounds of the audit after the run; 0: no audit
  std::uint64_t starts_until_cut = 0;  ///< one in this many starts loses power. 0: none
  sim_duration grain = 1;              ///< time passes in steps of this size
  sim_duration step = 0;               ///< about how long a step of an actor takes
  bool disks_lie = false;              ///< for tests of the checks, see `disk_manner::lies`
  bool clients_have_timers = true;     ///< see `run_options`; not in scenario files
  /// Replicas (bits) that have options for balancing. Not 0: the operator also sets goals.
  std::uint64_t balance_options = 0;
  std::uint64_t storage_cuts = 0;   ///< 1: the storage drill cuts its log at any moment
  std::uint64_t starved_actor = 0;  ///< its position in `starvable_actors`, from 1. 0: none
  constant_values constants{};

  /// Whether the cluster may begin without some features.
  [[nodiscard]] bool has_upgrade() const { return older_programs != 0 || format_1 != 0; }
  /// Whether the run has access rules. Tenants need all features, so an upgrade rules them out.
  [[nodiscard]] bool has_rules() const { return access_rules != 0 && !has_upgrade(); }
};

}  // namespace atomix::sim
