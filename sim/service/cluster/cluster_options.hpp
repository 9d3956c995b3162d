// SPDX-License-Identifier: Apache-2.0
/// \file What a simulated cluster is made of.
#pragma once

#include "actors/session/session.hpp"
#include "sim/run/scenario/system_settings.hpp"
#include "sim/service/cluster/cluster_age.hpp"
#include "sim/world/engine/time.hpp"

#include "resources/host/session_table.hpp"

#include "instrumentation/constant.hpp"
#include "raft/core/core.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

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

/// The part of the product that a run keeps busy.
enum class run_focus : std::uint8_t {
  none,       ///< a mix of all faults, at random times
  forming,    ///< a new cluster is formed from empty disks
  members,    ///< members are removed, replaced and moved
  transfers,  ///< leaders transfer their leadership
  snapshots,  ///< snapshots are written, sent and installed
  sessions,   ///< sessions open, move and end
  one_type,   ///< many calls to one type of resource
  rules,      ///< access rules are revoked under waiting calls; only on request
  repair,     ///< files are damaged or lost while members lag, restart and take snapshots
};

struct cluster_options final : system_settings {
  cluster_options() {
    replicas = 5;
    clients = 3;
  }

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
  bool clients_have_timers = true;     ///< see `catalog_options`; not in scenario files
  /// Replicas (bits) that have options for balancing. Not 0: the operator also sets goals.
  std::uint64_t balance_options = 0;
  std::uint64_t storage_cuts = 0;   ///< 1: the storage drill cuts its log at any moment
  std::uint64_t starved_actor = 0;  ///< its position in `starvable_actors`, from 1. 0: none
  std::uint64_t space_bytes = 0;    ///< the quota, see `space_load`. 0: space is not short
  /// Replicas (bits) whose disks have four times `space_bytes`. Not 0: there is no quota.
  std::uint64_t small_disks = 0;
  constant_values constants{};
  /// Bit i is set if replica i is healed for the calm end; these replicas are a majority. For any
  /// other replica, bit 32 + i is set if it stays down, and clear if it stays cut off.
  std::uint64_t core = ~std::uint64_t{0};
  /// The focus that the scenario was drawn with. Only summaries use it, and files omit it.
  run_focus focus = run_focus::none;

  /// Whether the cluster may begin without some features.
  [[nodiscard]] bool has_upgrade() const { return older_programs != 0 || format_1 != 0; }
  /// Whether the run has access rules. Tenants need all features, so an upgrade rules them out.
  [[nodiscard]] bool has_rules() const { return access_rules != 0 && !has_upgrade(); }

  // These are in scenario/cluster_settings.cpp.
  [[nodiscard]] std::unique_ptr<system_settings> clone() const override;
  void each_number(const number_visitor& visit) override;
  void expect_sound(const scenario_fields& file) const override;
  void convert_format_1(
      nlohmann::json& file, const std::vector<std::string>& programs) const override;
  [[nodiscard]] std::vector<any_settings> more_usual() const override;
  bool lower_limits() override;
  bool heal_all() override;
  void draw_healed(prng& rng) override;
};

}  // namespace atomix::sim
