// SPDX-License-Identifier: Apache-2.0
/// \file Judges a cluster by the answers of its members. `atomix status`, `atomix top`, `/readyz`,
/// the page and the metrics all use this one function. No clock and no I/O.
#pragma once

#include "actors/base/member_answers.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::actors {

/// A member that is behind and has not advanced for this long is stuck. An entry may wait for
/// several syncs in a row, and slow disks take most of a second for each.
inline constexpr std::chrono::milliseconds stuck_after{4'000};
/// Members may disagree for this long on the leader and on the members, as after an election.
inline constexpr std::chrono::milliseconds cut_off_after{1'000};
/// A keep-alive may wait for three syncs. With syncs this slow, sessions with the default timeout
/// of 5 s expire.
inline constexpr std::chrono::milliseconds slow_sync{1'400};

enum class health_issue : std::uint8_t {
  several_clusters,
  no_leader,
  silent,
  duplicate,
  not_a_member,
  cut_off,
  takes_no_entries,
  not_committing,
  not_applying,
  slow_disk,
  directory_gone,
  states_differ,
  catching_up,     ///< only in notes
  members_change,  ///< only in notes
  not_migrated,
  no_space,
  store_full,
  voters_missing,
  options_unused,  ///< only in notes
  damaged,
  mended,       ///< only in notes
  wrong_clock,  ///< only in notes
  far_apart,    ///< only in notes
  importing,
};
/// The name of the enumerator: for columns and labels.
[[nodiscard]] std::string_view name_of_issue(health_issue issue);

struct health_finding {
  health_issue issue;
  std::string member;    ///< its name; empty: not known, or it concerns the whole cluster
  std::string endpoint;  ///< its key in the answers; empty: it has none
  std::string sentence;  ///< cause and remedy, without control characters
};

struct cluster_health {
  std::vector<health_finding> problems;
  /// Findings that become problems if they last. Ask again, and judge both samples.
  std::vector<health_finding> doubts;
  /// Findings that are not problems: reasons for a lower `survives`, and ignored options.
  std::vector<health_finding> notes;
  std::string uuid;  ///< empty: several clusters, or no member has named it
  /// How many more members can fail before writes stop. Members in doubt do not count.
  std::uint64_t survives = 0;

  [[nodiscard]] bool is_good() const { return problems.empty() && doubts.empty(); }
};

/// A voter counts as healthy if it answers, follows the leader in its term, is heard by it, knows
/// the same voters, and is up to date or has advanced since `earlier`, in its log and in applying.
///
/// Requires: `earlier` is empty, or was complete `between` before `now` was asked for. It is
///           ignored if it has another leader or term.
/// Ensures:  there are no doubts if `earlier` is used, has every member that answers in `now`, and
///           `between >= stuck_after`.
[[nodiscard]] cluster_health judge_health(
    const member_answers& now,
    const member_answers& earlier = {},
    std::chrono::milliseconds between = {});

/// Whether both have the same leader in the same term.
[[nodiscard]] bool are_comparable(const member_answers& now, const member_answers& earlier);

/// Describes the remaining steps of an upgrade, as the leader knows them. Empty if there are none.
[[nodiscard]] std::string upgrade_sentences(const member_answers& given);

/// The members whose state differs from that of `member`, as reported by either side.
[[nodiscard]] std::vector<state_difference> differences_from(
    const std::string& member, const member_answers& given);
/// What to do about the member's `unmigrated` resources. Empty: it has none.
[[nodiscard]] std::string migration_sentences(const member_status& member);
/// Which members have logged exceptions of machines. Empty: none.
[[nodiscard]] std::string exception_sentences(const member_answers& given);

/// "Healthy. The cluster survives 1 more failure. Its UUID is ..."
[[nodiscard]] std::string verdict_sentences(const cluster_health& health);

}  // namespace atomix::actors
