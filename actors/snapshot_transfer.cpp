// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshot_transfer.hpp"

#include <utility>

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

std::string request_frame(const wire::SnapshotRequest& request) {
  std::string frame;
  net::append_frame(frame, net::frame_type::snapshot_request, request.SerializeAsString());
  return frame;
}

std::string part_frame(const snapshot_asker& asker, wire::SnapshotPart part) {
  std::string frame;
  if (asker.client.is_none()) {
    net::append_frame(frame, net::frame_type::snapshot_part, part.SerializeAsString());
    return frame;
  }
  wire::ResponseBatch batch;
  *batch.add_responses()->mutable_snapshot() = std::move(part);
  net::append_frame(frame, net::frame_type::responses, batch.SerializeAsString());
  return frame;
}

}  // namespace atomix::actors
