// SPDX-License-Identifier: Apache-2.0
/// \file The snapshot keeper also watches the disk and the quota: see `space_watch`.
#pragma once

#include "actors/snapshots/snapshot_keeper.hpp"

namespace atomix::actors {

/// Creates or releases the reserve, by the last measurement: see `judge_reserve`.
void adjust_reserve(const snapshot_keeper_state& s);

/// Measures the free disk space. `on_space` then gets the result, and schedules the next
/// measurement.
void measure_space(snapshots_self self);
void on_space(snapshots_self self, const space_measured& disk);

}  // namespace atomix::actors
