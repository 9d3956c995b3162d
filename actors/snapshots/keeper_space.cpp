// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/keeper_space.hpp"

#include "actors/base/on_disk.hpp"

#include "raft/storage/directory/set_aside.hpp"
#include "raft/storage/log/reserve.hpp"

#include <algorithm>
#include <chrono>

namespace atomix::actors {
namespace {

void act_on_space(snapshots_self self, const space_measured& disk, const applier_view& applier) {
  auto& s = self->state;
  // The newest snapshot may be another member's, and ahead of this one.
  if (applier.applied <= s.parts.newest.index) s.bytes_in_newest = applier.bytes_applied;
  s.bytes_measured = applier.bytes_applied;
  const std::uint64_t between_snapshots = std::max(s.parts.log_bytes, s.parts.newest_bytes);
  s.applied.note(applier.applied, applier.bytes_applied, between_snapshots / 16);
  const std::uint64_t free_bytes = disk.free_bytes.value_or(data_room::unlimited);
  s.is_disk_full = free_bytes + disk.reserved_bytes < s.parts.margin_bytes / 2;
  if (!s.fetcher->is_receiving() && s.draft.file == nullptr) s.free_bytes = disk.free_bytes;
  if (const std::uint64_t bytes = s.fetcher->take_unfit_bytes(); bytes != 0) s.unfit_bytes = bytes;
  space_watch::situation now;
  now.facts = {
      free_bytes,
      s.parts.margin_bytes,
      s.quota_bytes,
      s.parts.newest_bytes,
      applier.bytes_applied - std::min(s.bytes_in_newest, applier.bytes_applied),
      applier.resources,
      disk.reserve_bytes,
      disk.reserved_bytes,
      s.unfit_bytes};
  now.has_changed = applier.changed > s.parts.newest.index;
  now.can_snapshot = s.snapshots_are_on && !s.is_unsavable;
  now.is_taking = s.taking != snapshot_keeper_state::stage::idle;
  now.is_sending = s.sender->is_sending_to_member();
  now.can_trim = s.trimmed_to < s.parts.newest.index && !s.sender->is_newest_damaged();
  const space_watch::decision next = s.space.decide(now, self->clock().now());
  s.measured = now.facts;
  if (!next.takes_snapshot) adjust_reserve(s);
  if (next.trims) remove_old_files(self, s.parts.newest, nullptr);
  if (next.takes_snapshot) request_snapshot(self, index_t{});
  const quota_room in_quota{next.in_quota, s.quota_bytes, applier.bytes_applied};
  self->send(s.actors.node, member_room{s.parts.self, next.on_disk, in_quota});
  self->delayed_send(snapshots_actor{self}, next.next_look, space_due{++s.looks});
}

}  // namespace

// The lane of snapshots does this before it writes the next one.
void adjust_reserve(const snapshot_keeper_state& s) {
  const bool is_taking = s.taking != snapshot_keeper_state::stage::idle;
  const reserve_step step = judge_reserve(s.measured, is_taking || s.fetcher->is_receiving());
  if (step == reserve_step::none) return;
  const auto adjust = [step,
                       files = s.world.files,
                       directory = s.parts.directory,
                       bytes = s.measured.reserve_bytes] {
    if (step == reserve_step::create) return raft::create_reserve(*files, directory, bytes);
    raft::release_reserve(*files, directory);
  };
  s.world.disk->run(disk_lane::snapshots, adjust, [] {});
}

void measure_space(snapshots_self self) {
  const auto& s = self->state;
  const auto look = [files = s.world.files, parts = s.parts] {
    const auto space = files->space(parts.directory);
    if (!space) return space_measured{};
    const std::uint64_t reserve = raft::reserve_bytes(*space);
    if (space->free_bytes < 2 * (parts.newest_bytes + parts.margin_bytes + reserve))
      raft::remove_set_aside(*files, parts.directory);
    // In this order, a reserve that comes meanwhile is not counted twice.
    const std::uint64_t reserved = raft::reserved_bytes(*files, parts.directory);
    return space_measured{
        files->space(parts.directory).value_or(*space).free_bytes, reserve, reserved};
  };
  // This lane runs the job after the removal of files by a cut of the log.
  on_disk(*s.world.disk, disk_lane::background, snapshots_actor{self}, look);
}

void on_space(snapshots_self self, const space_measured& disk) {
  // The applier fails to answer only if the replica stops.
  self->request(self->state.actors.applier, caf::infinite, view_request{})
      .then(
          [self, disk](const applier_view& applier) { act_on_space(self, disk, applier); },
          [](const caf::error&) {});
}

}  // namespace atomix::actors
