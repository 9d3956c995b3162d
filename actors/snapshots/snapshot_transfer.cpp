// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/snapshot_transfer.hpp"

#include <utility>

namespace atomix::actors {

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
