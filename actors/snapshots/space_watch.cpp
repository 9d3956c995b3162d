// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/space_watch.hpp"

#include <algorithm>

namespace atomix::actors {

space_watch::decision space_watch::decide(situation now, time_point at) {
  using std::chrono::milliseconds;
  if (!now.can_snapshot)
    now.facts.quota_bytes = now.facts.snapshot_bytes = now.facts.grown_bytes = 0;
  const space_verdict verdict = judge_space(now.facts);
  is_disk_short_ = verdict.is_disk_short;
  decision next{verdict.on_disk, verdict.in_quota};
  next.trims = verdict.is_disk_short && now.can_trim;
  const bool may_begin = now.can_snapshot && !now.is_taking && at >= retry_at_;
  // The state also has the replies and events of sessions, which are freed without any change to a
  // resource.
  const bool may_have_shrunk = now.has_changed ? at >= check_after_changes_
                                               : now.facts.grown_bytes > 0 && at >= check_anyway_;
  const bool is_full = std::min(verdict.on_disk.bytes, verdict.in_quota.bytes) < 4U << 20U;
  const bool checks = verdict.is_nearly_full && is_full && may_have_shrunk && !now.is_sending;
  next.takes_snapshot = may_begin && (verdict.needs_snapshot || checks);
  if (next.takes_snapshot) {
    began_ = at;
    is_checking_ = !verdict.needs_snapshot;
  }
  const bool makes_room = (next.takes_snapshot || now.is_taking) && !is_checking_;
  // On a disk that stays full, one snapshot may follow the other. Commands must not wait for all.
  if (verdict.on_disk.bytes >= now.facts.margin_bytes / 4) snapshots_without_room_ = 0;
  next.on_disk.may_grow = (makes_room && snapshots_without_room_ < 2) || next.trims;
  next.in_quota.may_grow = makes_room && now.facts.counted_bytes() <= now.facts.quota_bytes;
  const bool has_plenty = std::min(verdict.on_disk.bytes, verdict.in_quota.bytes) > 1U << 30U;
  next.next_look = milliseconds{has_plenty ? 2'000 : 100};
  return next;
}

// Checks take at most a third of the time.
void space_watch::on_snapshot(bool is_taken, time_point at) {
  using namespace std::chrono_literals;
  const auto took = began_ == time_point{} ? time_point::duration{} : at - began_;
  began_ = {};
  is_checking_ = false;
  ++snapshots_without_room_;
  check_after_changes_ = at + std::max<time_point::duration>(2 * took, 500ms);
  check_anyway_ = at + std::max<time_point::duration>(20 * took, 30s);
  if (!is_taken) retry_at_ = at + std::max<time_point::duration>(2 * took, 1s);
}

}  // namespace atomix::actors
