// SPDX-License-Identifier: Apache-2.0
/// \file Batches of requests or responses as frames. What one turn gathers may exceed what a frame
/// holds (a session taken up again sends everything unanswered), so it is cut into several.
#pragma once

#include "net/frame.hpp"
#include "net/wire.pb.h"

#include <string>

namespace atomix::actors {

inline auto& items_of(wire::RequestBatch& batch) {
  return *batch.mutable_requests();
}
inline auto& items_of(wire::ResponseBatch& batch) {
  return *batch.mutable_responses();
}

/// Encodes `batch`, in order, and empties it. The items of a frame have no more than `bytes_max`
/// together, unless one alone does: those who make them bound them.
template <class Batch>
[[nodiscard]] std::string take_frames(net::frame_type type, Batch& batch, std::size_t bytes_max) {
  std::string out;
  if (batch.ByteSizeLong() <= bytes_max) {
    net::append_message_frame(out, type, batch);
    batch.Clear();
    return out;
  }
  Batch part;
  std::size_t bytes = 0;
  for (auto& item : items_of(batch)) {
    const auto size = item.ByteSizeLong();
    if (bytes > 0 && bytes + size > bytes_max) {
      net::append_message_frame(out, type, part);
      part.Clear();
      bytes = 0;
    }
    items_of(part).Add()->Swap(&item);
    bytes += size;
  }
  net::append_message_frame(out, type, part);
  batch.Clear();
  return out;
}

}  // namespace atomix::actors
