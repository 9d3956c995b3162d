// SPDX-License-Identifier: Apache-2.0
/// \file The keeper of snapshots also watches the disk and the quota: see `space_watch`.
#pragma once

#include "actors/snapshots/snapshot_keeper.hpp"

namespace atomix::actors {

/// Looks at the disk, and keeps or frees the reserve. `on_space` follows, and the next look.
void measure_space(snapshots_self self);
void on_space(snapshots_self self, const space_measured& disk);

}  // namespace atomix::actors
