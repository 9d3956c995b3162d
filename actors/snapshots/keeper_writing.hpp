// SPDX-License-Identifier: Apache-2.0
/// \file How the snapshot keeper writes the portions of an encoded state: to its disk; or into
/// memory, if a backup waits and the disk does not take it.
#pragma once

#include "actors/snapshots/snapshot_keeper.hpp"

namespace atomix::actors {

void take_portion(snapshots_self self, encoded_snapshot& portion);
/// Returns true once the snapshot is in place on the disk.
[[nodiscard]] bool continue_writing(snapshots_self self, const snapshot_written& done);

}  // namespace atomix::actors
