// SPDX-License-Identifier: Apache-2.0
#include "actors/messages/snapshot_messages.hpp"

#include "net/wire.pb.h"

namespace atomix::actors {

part_wanted wanted_by(const snapshot_asker& asker, const wire::SnapshotRequest& r) {
  part_wanted what;
  what.by = asker;
  what.snapshot = index_t{r.index()};
  what.offset = r.offset();
  what.at_least = index_t{r.at_least()};
  what.bytes_max = r.bytes_max();
  what.without_data = r.without_data();
  what.damaged = index_t{r.damaged()};
  return what;
}

}  // namespace atomix::actors
