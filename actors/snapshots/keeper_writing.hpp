// SPDX-License-Identifier: Apache-2.0
/// \file How the snapshot keeper writes an encoded state: to its disk; or into memory, if a backup
/// waits and the disk does not take it.
#pragma once

#include "actors/snapshots/snapshot_keeper.hpp"

namespace atomix::actors {

void begin_writing(snapshots_self self, encoded_snapshot& state);
/// Returns true once the snapshot is in place on the disk.
[[nodiscard]] bool continue_writing(snapshots_self self, const snapshot_written& done);

}  // namespace atomix::actors
