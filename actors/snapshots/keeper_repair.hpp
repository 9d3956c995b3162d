// SPDX-License-Identifier: Apache-2.0
/// \file How the snapshot keeper finds damaged files and replaces them. The state in memory is
/// intact, so a new snapshot makes any damaged file needless.
///
///   damaged segment --> the log goes on in a new one --> snapshot beyond it --> the log is cut
#pragma once

#include "actors/snapshots/snapshot_keeper.hpp"

namespace atomix::actors {

void plan_scrub(snapshots_self self);
void continue_scrub(snapshots_self self);
void on_scrubbed(snapshots_self self, const scrub_step& step);

/// `why` has a `raft::damaged_segment`.
void on_unsendable_entry(snapshots_self self, const absl::Status& why);
void on_damaged_snapshot(snapshots_self self, index_t snapshot, const absl::Status& why);
/// Takes the next step, and repeats that until no damaged file is left.
void continue_repair(snapshots_self self);
void on_segment_left(snapshots_self self, const segment_left& left);

}  // namespace atomix::actors
