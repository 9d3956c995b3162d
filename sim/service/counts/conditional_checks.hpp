// SPDX-License-Identifier: Apache-2.0
/// \file Checks that apply only under some condition. Each counts its cases, and the exemptions
/// that it makes, so that a campaign can say what its verdict rests on.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

namespace atomix::sim {

/// The name of each check, and what one of its cases is, in the order of `atomix sim --checks`.
// clang-format off
#define ATOMIX_CONDITIONAL_CHECKS(X) \
  X(event_order, "a session gets each event before any later answer") \
  X(listener_hears, "a listener gets its events, unless the cluster has denied it") \
  X(close_order, "the close of a session overtakes no command, and is repeated") \
  X(session_expiry, "a client gives its session up before the cluster ends it") \
  X(believed_grants, "a new grant excludes no other that a client believes in") \
  X(fault_free_window, "calls and deadlines are prompt in a window without faults") \
  X(prompt_query, "a store's query waits for a change once; twice if it was sent again") \
  X(distance_window, "sessions go on in a window whose only fault is distance") \
  X(peers_reconnect, "all members are connected within 15 s after the faults") \
  X(models, "the checker's models explain the calls of a run") \
  X(refusal, "a server refuses a caller for a valid reason") \
  X(relayed_refusal, "a leader greets a relayed caller, or refuses it for a valid reason") \
  X(one_cluster, "clients meet one cluster; a reused address or a relay may lead to a second") \
  X(snapshot_transfer, "a member fetches a snapshot again only for a reason") \
  X(endless_work, "recovery ends after the faults, unless a small disk cannot hold the snapshot") \
  X(catching_up, "a run recovers in time; a long transfer of a snapshot extends that") \
  X(lost_leadership, "a client is told of the loss of a lock or leadership, if it had one") \
  X(mirror_reached, "a mirror has the revision that it reports, unless its session has expired") \
  X(leaked_lease, "a lease in the store has a holder") \
  X(lease_deadline, "a lease is lost in time after its last confirmed renewal") \
  X(shards_run, "every shard and role has a function in a calm window") \
  X(given_up_removal, "a poll or take that is given up loses no element") \
  X(logged_error, "a fault explains an error in a member's log") \
  X(durable_disk, "a disk holds what its member promised; after a lost file, once it is whole") \
  X(log_sealed, "an idle log ends with a seal") \
  X(scrubbed_disk, "an altered disk is intact after two passes of the scrubber") \
  X(changed_state, "a member whose state has changed in memory is found; its machines may throw") \
  X(log_growth, "a snapshot is taken when it is due; a leader may wait for a larger one") \
  X(log_cut, "a cut removes the segments before it, unless the log begins later") \
  X(space_limit, "data fits the quota or small disks; those may keep one snapshot, or delay a call") \
  X(space_refusal, "a refusal names the run's limit, which is near unless there was a fault") \
  X(forged_index, "a start refuses a segment that skips one index; after a snapshot, many") \
  X(old_passwords, "etcd's port refuses old passwords, unless the leader confirms them") \
  X(revoked_watch, "a revoked rule ends a watch, unless its check waits for room") \
  X(new_id, "a member takes a new id only for damage, or for a read error that has just passed") \
  X(answered_role, "a member answers an operator by its role, unless that has just changed")
// clang-format on

#define ATOMIX_CHECK_NAME(name, description) name,
enum class conditional : std::uint8_t { ATOMIX_CONDITIONAL_CHECKS(ATOMIX_CHECK_NAME) count };
#undef ATOMIX_CHECK_NAME

inline constexpr std::size_t conditional_checks = static_cast<std::size_t>(conditional::count);

struct check_count {
  std::uint64_t checked = 0;
  std::uint64_t exempt = 0;  ///< cases that a fault has excused
};

using check_counts = std::array<check_count, conditional_checks>;

// Each of these three counts one case, for this thread.
void count_checked(conditional which);
void count_exempt(conditional which);
void count_case(conditional which, bool is_exempt);
/// Returns this thread's counts since the last call.
[[nodiscard]] check_counts take_check_counts();

/// Returns a name such as "event-order". `index` is a position in `check_counts`.
[[nodiscard]] std::string check_name(std::size_t index);
[[nodiscard]] const char* check_description(std::size_t index);

}  // namespace atomix::sim
