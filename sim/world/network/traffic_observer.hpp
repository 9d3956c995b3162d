// SPDX-License-Identifier: Apache-2.0
/// \file Lets checks see the traffic of the network, which itself knows no protocol.
#pragma once

#include "sim/world/network/links.hpp"

#include "net/transport.hpp"

namespace atomix::sim {

/// One end of a connection, and what faults have done to it.
struct connection_end {
  net::connection_id id;
  process_id process;
  host_id host = 0;
  bool is_misled = false;   ///< the name that it dialled has led to another host
  bool misses = false;      ///< something on its way to this end was swallowed
  bool altered = false;     ///< a bit flipped on its way to this end
  bool disordered = false;  ///< a frame to this end was lost, repeated or overtaken

  [[nodiscard]] bool has_dialled() const { return id.value() % 2 == 0; }
  [[nodiscard]] bool is_disturbed() const { return misses || altered || disordered; }
};

/// Its functions must not end a process or a connection.
class traffic_observer {
 public:
  traffic_observer() = default;
  traffic_observer(const traffic_observer&) = delete;
  traffic_observer& operator=(const traffic_observer&) = delete;
  virtual ~traffic_observer() = default;

  /// Called before the receiver gets the frame. Intact channels of users are not reported.
  virtual void on_frame(
      const connection_end& sender, const connection_end& receiver, const net::frame& f) = 0;
  /// Called when a process dials, before anything is sent.
  virtual void on_dial(const connection_end& dialling) = 0;
  /// Called when a partition swallows bytes, or a frame is lost, repeated or reordered.
  virtual void on_disturbance(const connection_end& sender, const connection_end& receiver) = 0;
  /// Called when a disturbed connection goes on: bytes arrive, or a lossy link drops only a frame.
  virtual void on_disturbed_traffic(const connection_end& receiver) = 0;
};

}  // namespace atomix::sim
