// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/keeper_repair.hpp"

#include "actors/base/on_disk.hpp"

#include "instrumentation/constant.hpp"
#include "instrumentation/probe.hpp"
#include "raft/storage/damage.hpp"
#include "raft/storage/log/segment.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace atomix::actors {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

constexpr std::uint64_t scrub_bytes_per_microsecond = 16;
constexpr std::uint64_t rests_per_pass = 9;  // a large directory is read a tenth of the time
constexpr milliseconds repair_pause_min{250};
constexpr milliseconds repair_pause_max{4'000};

microseconds time_to_scrub(std::uint64_t bytes) {
  return microseconds{bytes / scrub_bytes_per_microsecond};
}

void plan_repair(snapshots_self self) {
  auto& m = self->state.repair;
  if (std::exchange(m.is_planned, true)) return;
  self->delayed_send(snapshots_actor{self}, m.pause, repair_due{});
  m.pause = std::min(std::max(2 * m.pause, repair_pause_min), repair_pause_max);
}

void begin_repair(snapshots_self self, const absl::Status& why, const char* plan) {
  auto& s = self->state;
  s.parts.damage->found(s.world.log, raft::cause_of_damage(why), plan);
  s.repair.pause = {};
  plan_repair(self);
}

void on_damaged_segment(snapshots_self self, const absl::Status& why) {
  auto& m = self->state.repair;
  const std::uint64_t sequence = raft::damaged_segment(why).value_or(0);
  if (sequence > m.removed_upto && m.segments.emplace(sequence, why).second)
    begin_repair(self, why, "This member replaces the file with a snapshot of its state.");
}

void report_repaired(const snapshot_keeper_state& s, const std::string& file) {
  sometimes(probe::damage_mended);
  s.parts.damage->repaired(s.world.log, absl::StrCat("This member has replaced ", file, "."));
}

// What has damaged one file may have hit others, such as the snapshot that replaces a segment.
void scrub_after_repair(snapshots_self self) {
  auto& m = self->state.repair;
  if (!m.segments.empty()) return;
  ++m.extra_passes;
  self->send(snapshots_actor{self}, scrub_due{});
}

bool has_usable_snapshot(const snapshot_keeper_state& s) {
  return !s.parts.newest.index.is_none() && !s.sender->is_newest_damaged();
}

void cut_to_newest(snapshots_self self) {
  self->state.sender->release_finished_transfers();
  remove_old_files(self, self->state.parts.newest, nullptr);
}

/// Returns whether the damaged snapshot is no longer in use.
bool repair_snapshot(snapshots_self self, index_t snapshot) {
  auto& s = self->state;
  if (s.sender->is_newest_damaged()) {
    request_snapshot(self, s.parts.newest.index);
    return false;
  }
  if (snapshot == s.parts.newest.index) return true;  // it was written again
  // A snapshot that is under way may get the same name.
  if (snapshot > s.parts.newest.index
      && (s.taking != snapshot_keeper_state::stage::idle || s.fetcher->is_receiving()))
    return false;
  if (snapshot == s.parts.older.index) cut_to_newest(self);
  s.world.disk->run(
      disk_lane::snapshots,
      [files = s.world.files,
       path = absl::StrCat(s.parts.directory, "/", raft::snapshot_name(snapshot))] {
        files->remove(path).IgnoreError();  // the next pass would find it again
      },
      [] {});
  return true;
}

}  // namespace

void plan_scrub(snapshots_self self) {
  auto& s = self->state;
  const milliseconds every = s.parts.scrub.every;
  if (every.count() == 0) return;
  const microseconds rest =
      rests_per_pass * time_to_scrub(std::exchange(s.repair.scrubbed_bytes, 0));
  const bool is_urgent = std::exchange(s.parts.has_damaged_snapshot, false);
  self->delayed_send(
      snapshots_actor{self},
      is_urgent ? microseconds{} : std::max<microseconds>(every, rest),
      scrub_due{});
}

void continue_scrub(snapshots_self self) {
  auto& s = self->state;
  if (s.repair.pass == nullptr) {
    s.repair.pass = std::make_shared<scrubber>(scrubber::parts{
        s.world.files,
        s.parts.directory,
        s.parts.log,
        s.parts.notes,
        drawn(constant::scrub_step_bytes, s.parts.scrub.step_bytes),
        s.parts.newest.index});
  }
  on_disk(*s.world.disk, disk_lane::snapshots, snapshots_actor{self}, [pass = s.repair.pass] {
    return pass->next();
  });
}

void on_scrubbed(snapshots_self self, const scrub_step& step) {
  auto& s = self->state;
  for (const std::string& cause : step.rewritten) {
    s.parts.damage->found(s.world.log, cause, "Its content is in memory.");
    s.parts.damage->repaired(s.world.log, "The file was written again.");
  }
  if (!step.snapshot.is_none()) on_damaged_snapshot(self, step.snapshot, step.damage);
  if (step.snapshot.is_none() && !step.damage.ok()) on_damaged_segment(self, step.damage);
  s.repair.scrubbed_bytes += step.bytes;
  if (step.pass == scrub_step::progress::goes_on)
    return self->delayed_send(snapshots_actor{self}, time_to_scrub(step.bytes), scrub_due{});
  if (step.pass == scrub_step::progress::complete) s.parts.damage->scrubbed(self->clock().now());
  s.repair.pass.reset();
  if (s.repair.extra_passes == 0) return plan_scrub(self);
  --s.repair.extra_passes;
}

void on_unsendable_entry(snapshots_self self, const absl::Status& why) {
  self->state.repair.is_log_needed = true;
  on_damaged_segment(self, why);
}

void on_damaged_snapshot(snapshots_self self, index_t snapshot, const absl::Status& why) {
  auto& s = self->state;
  if (absl::IsNotFound(why) && snapshot != s.parts.newest.index) return;  // it was needless
  if (!s.repair.snapshots.insert(snapshot).second) return;
  begin_repair(self, why, "This member replaces the file with a snapshot of its state.");
  if (snapshot == s.parts.newest.index) s.sender->replace(snapshot);
}

void continue_repair(snapshots_self self) {
  auto& s = self->state;
  s.repair.is_planned = false;
  std::erase_if(s.repair.snapshots, [&](index_t snapshot) {
    if (!repair_snapshot(self, snapshot)) return false;
    report_repaired(s, raft::snapshot_name(snapshot));
    return true;
  });
  if (s.repair.segments.empty()) {
    if (!s.repair.snapshots.empty()) plan_repair(self);
    return;
  }
  s.repair.is_planned = true;  // until the answer comes
  const std::uint64_t last = s.repair.segments.rbegin()->first;
  on_disk(*s.world.disk, disk_lane::log, snapshots_actor{self}, [log = s.parts.log, last] {
    return segment_left{last, log->leave_segment(last)};
  });
}

void on_segment_left(snapshots_self self, const segment_left& left) {
  auto& s = self->state;
  auto& m = s.repair;
  m.is_planned = false;
  if (!left.upto.ok() && !absl::IsResourceExhausted(left.upto.status()))
    return self->send(s.actors.node, log_failed{left.upto.status()});
  plan_repair(self);
  if (!left.upto.ok() || s.unfit_bytes != 0) {
    s.parts.damage->change_plan(
        s.world.log, "The disk has no room to replace the damaged file: free some space.");
  }
  if (left.upto.ok() && !left.upto->has_value()) {
    m.removed_upto = left.sequence;
    while (!m.segments.empty() && m.segments.begin()->first <= left.sequence)
      report_repaired(s, raft::segment_name(m.segments.extract(m.segments.begin()).key()));
    return scrub_after_repair(self);
  }
  if (!s.snapshots_are_on || s.is_unsavable)
    return self->send(s.actors.node, repair_impossible{m.segments.begin()->second});
  // The last entries of the segment may commit only when a follower has got past the damage. So the
  // log is cut to any snapshot, and not only to one that covers the segment.
  const index_t upto = left.upto.value_or(std::nullopt).value_or(s.parts.newest.index.next());
  const bool covers = has_usable_snapshot(s) && s.parts.newest.index >= upto;
  const bool is_due = std::exchange(m.is_log_needed, false) || s.trimmed_to < s.parts.newest.index;
  if (has_usable_snapshot(s) && (covers || is_due)) cut_to_newest(self);
  if (covers) return;
  s.trim_wanted = s.parts.newest.index;
  request_snapshot(
      self, s.sender->is_newest_damaged() ? s.parts.newest.index : s.parts.newest.index.next());
}

}  // namespace atomix::actors
