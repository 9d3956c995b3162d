// SPDX-License-Identifier: Apache-2.0
/// \file The schedule of faults of a run: drawn from the seed before the run begins, readable, and
/// independent of what happens while it is carried out.
#pragma once

#include "sim/engine/time.hpp"

#include "instrumentation/probe.hpp"
#include "raft/base/prng.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {

enum class fault_kind : std::uint8_t {
  halves,            ///< partition into two groups, clients on either side
  isolated,          ///< one replica is cut off from all other hosts
  isolated_leader,   ///< the current leader is cut off from all other hosts
  one_way,           ///< one replica can send but not receive, or the other way round
  bridge,            ///< two groups that only one replica joins
  ring,              ///< each replica reaches its two neighbours only
  chain,             ///< like `ring`, but the ends do not meet
  star,              ///< replicas reach only one central replica
  leader_sees_few,   ///< the leader at that moment reaches some of the replicas only
  partial,           ///< some links between replicas are cut, each direction separately
  client_cut,        ///< one client reaches no replica
  clients_cut,       ///< no client reaches any replica
  half_open,         ///< one replica's connections are gone at one end, and the other does not know
  clogged,           ///< all traffic of one replica is held back until the fault ends
  killed,            ///< processes of some replicas are killed and started again
  power_loss,        ///< computers of some replicas lose power and come back
  blackout,          ///< all replicas lose power at once
  struck,            ///< a replica ends at the next fault point that it reaches
  stopped,           ///< one replica is shut down normally and started again
  paused,            ///< one replica's process is suspended
  clock_jump,        ///< one replica's clock leaps ahead, as after a sleep of its computer
  clock_rate,        ///< one replica's clock runs at half to twice the speed
  lossy,             ///< frames are lost, repeated, reordered everywhere
  corrupting,        ///< bits flip on the way
  slow_link,         ///< all traffic of one replica is slow
  slow_disk,         ///< one replica's disk takes long
  failed_sync,       ///< one replica's next sync fails, if it comes during the fault
  failed_write,      ///< one replica's next write partly fails, if it comes during the fault
  full_disk,         ///< one replica's disk has no more room
  hunted_leader,     ///< each new leader is struck, one after the other, for a while
  hunted_candidate,  ///< each candidate is struck, one after the other, for a while
  bit_rot,           ///< a bit flips in the middle of one replica's log
  stray_write,       ///< a misdirected write hits a sector in the middle of one replica's log
  bad_sector,        ///< a sector in the middle of one replica's log cannot be read
  lost_disk,         ///< one replica's computer is lost, with its disk
  client_paused,     ///< one client's process is suspended
  client_fading,     ///< answers to one client are late, and then its requests are lost
  client_reset,      ///< as `half_open`, for the connections of one client
  hunted_newcomer,   ///< clients hear late that their session is open, and are cut off then
  emptied_disk,      ///< one replica comes back with an empty disk, and takes its old place
  removed_member,   ///< one replica is removed from the cluster, and joins again with an empty disk
  moved_member,     ///< one replica comes back at another address
  client_stalled,   ///< one client's event loop handles nothing, while its program goes on
  thin_link,        ///< the links of one client carry few bytes a second
  slow_handshakes,  ///< all clients connect again, and each connection costs its replica much time
  stale_dns,        ///< each replica's name leads to another replica, and all connect again
  dns_outage,       ///< no name server answers for the replicas, and one of them is dialled again
  interrupted_exchange,  ///< members restart between a request and its answer
  // Faults that the operator carries out.
  slow_disks,          ///< all disks take about an election timeout for each sync
  damaged_snapshot,    ///< the leader's snapshot is damaged, and a follower needs it
  disk_put_back,       ///< a follower's disk is put back to an earlier image
  emptied_founder,     ///< a replica comes back with an empty disk and a list of itself alone
  twin,                ///< another server joins with the name of a member
  wrong_address,       ///< another server joins with an address that does not lead to it
  cloned_disks,        ///< copies of all disks are started at other addresses
  older_snapshot,      ///< a replica restarts with its newest snapshot damaged
  second_cluster,      ///< another cluster and its client dial a replica
  older_program,       ///< a server that lacks a feature joins, or starts from a copied disk
  inspection,          ///< after the faults: as many members fail as `status` says may
  restored_backup,     ///< a backup is saved; in the end the cluster is lost, and it is restored
  recovered_disk,      ///< like `restored_backup`, with one member's disk and a recovery
  transferred_leader,  ///< the leader is asked to hand over, again and again while the fault lasts
  replaced_member,     ///< a server with another name takes the place of a replica
  maintenance,         ///< after the faults: transfers, removals and replacements must succeed
  late_keep_alive,     ///< keep-alives arrive when their sessions are just overdue
  greedy_client,       ///< after the faults: one client sends many slow commands and queries
  damaged_file,        ///< any byte of any file of a replica changes, and it must mend itself
  // Faults of users' processes, on the computer of one client.
  process_killed,
  process_stopped,
  process_power_loss,
  process_failed_sync,
  process_failed_write,
  process_full_disk,
  process_slow_disk,
  // These kinds occur only in plan files.
  cut,  ///< `group` does not reach `others`; nor the other way round, if `detail` is 0
};
/// The kinds that every run can draw.
[[nodiscard]] const std::vector<fault_kind>& all_fault_kinds();
/// All kinds, including those of processes and of plan files.
[[nodiscard]] const std::vector<fault_kind>& known_fault_kinds();

/// One row of the table of kinds, in fault_kinds.cpp.
struct kind_facts {  // NOLINT(clang-analyzer-optin.performance.Padding): rows begin with the kind
  enum trait : std::uint16_t {
    partitions = 1,
    worsens_links = 2,
    of_disk = 4,        ///< it makes a disk slow, full or failing
    of_connecting = 8,  ///< of names, handshakes, bandwidth or exchanges; drawn beside the others
    of_client = 16,     ///< `fault::target` is a client
    of_process = 32,    ///< only runs with users' processes have it; its target is a client too
    by_operator = 64,   ///< only runs with an operator have it
    costs_replicas = 128,  ///< such faults are rare, or the others would mostly meet small clusters
    changes_members = 256,  ///< it replaces or moves members, or needs all of them
    hits_computers = 512,   ///< it is drawn for all computers of users, too
    hits_nodes = 1024,      ///< it is drawn for users' nodes, too
  };
  fault_kind kind;
  std::string_view name;
  std::uint64_t shortest;  ///< Units: milliseconds
  std::uint64_t longest;
  int traits = 0;
  fault_kind effect = kind;  ///< what it does to a process: `killed` for `process_killed`
};
[[nodiscard]] const kind_facts& facts_of(fault_kind kind);
[[nodiscard]] inline std::string_view to_string(fault_kind kind) {
  return facts_of(kind).name;
}
template <int Traits>
[[nodiscard]] bool has_trait(fault_kind kind) {
  return (facts_of(kind).traits & Traits) != 0;
}
inline constexpr auto costs_replicas = has_trait<kind_facts::costs_replicas>;
inline constexpr auto changes_members = has_trait<kind_facts::changes_members>;
inline constexpr auto is_of_connecting = has_trait<kind_facts::of_connecting>;
inline constexpr auto needs_operator = has_trait<kind_facts::by_operator>;
inline constexpr auto needs_processes = has_trait<kind_facts::of_process>;
inline constexpr auto aims_at_client = has_trait<kind_facts::of_client | kind_facts::of_process>;
/// Whether `fault::group` holds the replicas that it hits. For other kinds it is one side of a
/// partition, or unused.
[[nodiscard]] constexpr bool hits_group(fault_kind kind) {
  return kind == fault_kind::killed || kind == fault_kind::power_loss
         || kind == fault_kind::partial;
}

/// Parses "all", "none", or names separated by commas.
/// Errors: invalid_argument, with the valid names.
[[nodiscard]] absl::StatusOr<std::set<fault_kind>> parse_fault_kinds(std::string_view text);

/// Which host a fault hits. It is `fault::target` if there is no such host when the fault begins.
enum class fault_aim : std::uint8_t {
  target,
  leader,
  /// The host that reached the probe; the leader if that is a client and this fault does not apply
  /// to clients.
  source,
  successor,  ///< the replica that a leader last began to hand over to
  learner,    ///< the replica that was last seen without a vote
  role,       ///< replicas are counted from the leader on: see `counted_from`
  hosts,      ///< `group` and `others` hold computers of users: see node_fault_plan.hpp
};
/// A fault that aims at a role waits this long for a leader.
inline constexpr sim_duration wait_for_leader = 5 * second;
/// In the order of `fault_aim`.
[[nodiscard]] const std::vector<std::string>& fault_aim_names();

/// The moment that a fault waits for.
struct fault_trigger {
  probe at = {};
  std::uint64_t skip = 0;   ///< how often the probe is reached before that moment
  sim_duration delay = 0;   ///< from that moment to the fault
  sim_duration length = 0;  ///< the longest duration of the fault
  friend bool operator==(const fault_trigger&, const fault_trigger&) = default;
};

/// The tags that a fault aims at: see `context::tag`. Empty: none.
struct fault_tags {
  /// A value for `of_group` that selects one node with the tag that the fewest nodes have.
  static constexpr std::string_view any = "*";

  std::string of_group;   ///< only the hosts of `group` that have this tag when the fault begins
  std::string of_others;  ///< the same for `others`
  std::string awaited;    ///< if set, the trigger is that a node gets this tag, and not a probe
  friend bool operator==(const fault_tags&, const fault_tags&) = default;
};

struct fault {
  fault_kind kind = fault_kind::halves;
  sim_time start = 0;
  sim_duration duration = 0;
  std::size_t target = 0;    ///< replica or client, modulo how many there are
  std::uint64_t group = 0;   ///< bits: the hosts of a partition, or the replicas that crash
  std::uint64_t detail = 0;  ///< what else was drawn: see fault_details.hpp
  bool lasting = false;      ///< it never ends, and hits only a minority
  fault_aim aim = fault_aim::target;
  /// With a trigger, `start` and `duration` are the window in which it waits, happens and ends.
  std::optional<fault_trigger> trigger = {};
  std::uint64_t others = 0;  ///< bits: the other side of a `cut`
  fault_tags tags = {};
  /// Not 0: a crash of a user's program falls into the file call that completes this much work, as
  /// `file_call::weight` counts it.
  std::uint64_t file_work = 0;
  /// Not 0: a `slow_disk` stalls one kind of disk work until it ends, and slows nothing else. See
  /// `stall_of`.
  std::uint64_t stall = 0;
  /// Not 0: a `late_keep_alive` has this many sessions, and happens among the other faults.
  std::uint64_t sessions = 0;
  [[nodiscard]] fault with_duration(sim_duration other) const {
    fault changed = *this;
    changed.duration = other;
    return changed;
  }
  friend bool operator==(const fault&, const fault&) = default;
};

/// Returns `f` with real replica numbers. In `f`, replica 0 stands for the leader.
[[nodiscard]] fault counted_from(std::size_t leader, fault f, std::size_t replicas);

struct fault_plan {
  std::vector<fault> faults;  ///< by start
  [[nodiscard]] bool has(fault_kind kind) const;
  /// Whether some replica's clock jumps or runs at another speed.
  [[nodiscard]] bool bends_clocks() const;
  /// When the last temporary fault ends; none if a fault destroys a replica.
  [[nodiscard]] std::optional<sim_time> end() const;
};

struct plan_limits {
  sim_duration duration = 0;  ///< no fault starts or lasts beyond this time
  std::size_t replicas = 5;
  std::size_t clients = 3;
  std::set<fault_kind> kinds;
};

/// Whether `f` leaves a majority of the replicas unhindered, both among themselves and towards
/// clients.
[[nodiscard]] bool spares_majority(const fault& f, std::size_t replicas);

/// Draws a fault of this kind that starts at `at`. Requires: `at` is within the limits.
[[nodiscard]] fault draw_fault(
    prng& chance, fault_kind kind, sim_time at, const plan_limits& limits);

/// Draws a fault that hinders a minority from `start` until the end. Returns nothing if no such
/// kind is allowed, or there is no minority.
[[nodiscard]] std::optional<fault> draw_lasting_fault(
    prng chance, const plan_limits& limits, sim_time start);

/// Appends faults of some of `limits.kinds`, at a drawn rate, without those of the operator.
void draw_accidents(prng chance, const plan_limits& limits, fault_plan& plan);

/// Adds faults of those `limits.kinds` that hit users' processes or their computers.
void add_process_faults(prng chance, const plan_limits& limits, fault_plan& plan);

/// Swarm testing (Groce et al., ISSTA 2012): each run first drops half of the kinds, so that rare
/// mixes and long undisturbed runs of one kind come up too.
[[nodiscard]] fault_plan draw_fault_plan(prng chance, const plan_limits& limits);

}  // namespace atomix::sim
