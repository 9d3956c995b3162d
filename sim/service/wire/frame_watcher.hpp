// SPDX-License-Identifier: Apache-2.0
/// \file Lets checks and faults see what members say to each other.
#pragma once

#include "sim/world/engine/world.hpp"
#include "sim/world/network/links.hpp"

#include "net/frame.hpp"

namespace atomix::sim {

/// A frame that arrives now, before its receiver has handled it.
struct arriving_frame {
  host_id from;
  host_id to;
  process_id sender;
  process_id receiver;
  const net::frame& content;
};

class frame_watcher {
 public:
  frame_watcher() = default;
  frame_watcher(const frame_watcher&) = delete;
  frame_watcher& operator=(const frame_watcher&) = delete;
  virtual ~frame_watcher() = default;

  /// Gets the frames of the members' protocol, and each `ClientHello`. Must not end a process or a
  /// connection before the present event is over.
  virtual void on_frame(const arriving_frame& frame) = 0;
};

}  // namespace atomix::sim
