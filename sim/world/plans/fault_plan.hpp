// SPDX-License-Identifier: Apache-2.0
/// \file The schedule of faults of a run: drawn from the seed before the run begins, readable, and
/// independent of what happens while it is carried out.
#pragma once

#include "sim/world/engine/time.hpp"
#include "sim/world/plans/fault_kinds.hpp"

#include "instrumentation/probe.hpp"
#include "raft/base/prng.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {

#define ATOMIX_FAULT_KIND(kind, ...) kind,
enum class fault_kind : std::uint8_t { ATOMIX_FAULT_KINDS(ATOMIX_FAULT_KIND) };
#undef ATOMIX_FAULT_KIND
/// The kinds that every run can draw.
[[nodiscard]] const std::vector<fault_kind>& all_fault_kinds();
/// All kinds, including those of processes and of plan files.
[[nodiscard]] const std::vector<fault_kind>& known_fault_kinds();

struct kind_facts {
  enum trait : std::uint16_t {
    partitions = 1,
    worsens_links = 2,
    of_disk = 4,           ///< it makes a disk slow, full or failing
    of_connecting = 8,     ///< of names, handshakes, distance or exchanges; drawn beside the others
    of_client = 16,        ///< `fault::target` is a client
    of_process = 32,       ///< only runs with users' processes have it; its target is a client too
    by_operator = 64,      ///< only runs with an operator have it
    costs_replicas = 128,  ///< such faults are rare, or the others would mostly meet small clusters
    changes_members = 256,  ///< it replaces or moves members, or needs all of them
    hits_hosts = 512,       ///< it is drawn for all hosts of users, too
    hits_nodes = 1024,      ///< it is drawn for users' nodes, too
    of_role = 2048,         ///< it runs a command of a role, and no list of faults names it
    hits_guests = 4096,     ///< it is drawn for nodes with unmodified programs, too
    by_name = 8192,         ///< users' systems get it only by name: see added_faults.hpp
  };
  std::string name;
  std::uint64_t shortest;  ///< Units: milliseconds
  std::uint64_t longest;
  int traits;
  fault_kind effect = {};  ///< what it does to a process: `killed` for `process_killed`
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
inline constexpr auto is_of_role = has_trait<kind_facts::of_role>;
inline constexpr auto needs_naming = has_trait<kind_facts::by_name>;
inline constexpr auto aims_at_client = has_trait<kind_facts::of_client | kind_facts::of_process>;
/// Whether a list of faults may name the kind. A `cut` needs the hosts that only a plan can name.
[[nodiscard]] inline bool can_be_listed(fault_kind kind) {
  return kind != fault_kind::cut && !is_of_role(kind);
}
/// Whether the kind is a steady condition, under which sessions must stay and calls be answered.
[[nodiscard]] constexpr bool is_distance(fault_kind kind) {
  return kind == fault_kind::long_link || kind == fault_kind::followers_only
         || kind == fault_kind::slow_processors || kind == fault_kind::lost_relay;
}
[[nodiscard]] constexpr bool damages_file(fault_kind kind) {
  return kind == fault_kind::damaged_file || kind == fault_kind::lost_file;
}
/// Whether the kind makes a monotonic clock jump, or run at another speed.
[[nodiscard]] constexpr bool bends_clock(fault_kind kind) {
  return kind == fault_kind::clock_jump || kind == fault_kind::clock_rate;
}
/// Whether `fault::group` holds the replicas that it hits. For other kinds it is one side of a
/// partition, or unused.
[[nodiscard]] constexpr bool hits_group(fault_kind kind) {
  return kind == fault_kind::killed || kind == fault_kind::power_loss || kind == fault_kind::partial
         || kind == fault_kind::firewall || kind == fault_kind::read_error;
}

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
  hosts,      ///< `group` and `others` hold hosts of users: see node_fault_plan.hpp
};
/// A fault that aims at a role waits this long for a leader.
inline constexpr sim_duration wait_for_leader = 5 * second;
/// In the order of `fault_aim`.
[[nodiscard]] const std::vector<std::string>& fault_aim_names();

enum class trigger_event : std::uint8_t {
  named_probe,  ///< `fault_trigger::at`
  rare_probe,   ///< any probe that the run has hardly reached so far
  strike,       ///< the start of another fault that has waited for a probe
};

/// The moment that a fault waits for.
struct fault_trigger {
  probe at = {};
  std::uint64_t skip = 0;   ///< how often the probe is reached before that moment
  sim_duration delay = 0;   ///< from that moment to the fault
  sim_duration length = 0;  ///< the longest duration of the fault
  trigger_event awaits = trigger_event::named_probe;

  /// The name of the probe, "rare" or "strike".
  [[nodiscard]] std::string name() const;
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
  std::uint64_t others = 0;  ///< bits: the hosts that `group` does not reach in a `cut`
  fault_tags tags = {};
  /// Not 0: a crash of a user's program falls into the file call that completes this much work, as
  /// `file_call::weight` counts it.
  std::uint64_t file_work = 0;
  /// Not 0: a `slow_disk` stalls one kind of disk work until it ends, and slows nothing else. See
  /// `stall_of`.
  std::uint64_t stall = 0;
  /// Not 0: a `late_keep_alive` has this many sessions, and happens among the other faults.
  std::uint64_t sessions = 0;
  bool is_step = false;  ///< a person has planned it, and is told if it does nothing
  /// A crash with `file_work` that waits while the guests start. `start` has no meaning for it.
  bool in_first_start = false;
  std::string action = {};  ///< its name, for the kind `role_action`
  /// Not 0: a `clock_jump` of a node moves only its time of day, and by this much.
  sim_duration skew = 0;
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
[[nodiscard]] fault draw_fault(prng& rng, fault_kind kind, sim_time at, const plan_limits& limits);

/// Draws a fault that hinders a minority from `start` until the end. Returns nothing if no such
/// kind is allowed, or there is no minority.
[[nodiscard]] std::optional<fault> draw_lasting_fault(
    prng rng, const plan_limits& limits, sim_time start);

/// Appends faults of some of `limits.kinds`, at a drawn rate, without those of the operator.
void draw_accidents(prng rng, const plan_limits& limits, fault_plan& plan);

/// Adds faults of those `limits.kinds` that hit users' processes or their hosts.
void add_process_faults(prng rng, const plan_limits& limits, fault_plan& plan);

/// Swarm testing (Groce et al., ISSTA 2012): each run first drops half of the kinds, so that rare
/// mixes and long undisturbed runs of one kind come up too.
[[nodiscard]] fault_plan draw_fault_plan(prng rng, const plan_limits& limits);

}  // namespace atomix::sim
