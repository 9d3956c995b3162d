// SPDX-License-Identifier: Apache-2.0
/// \file Where and when faults have broken the order of frames within a connection. TCP never does
/// that, so the product promises less for the calls that such a gap concerns.
#pragma once

#include "sim/world/engine/time.hpp"
#include "sim/world/network/links.hpp"
#include "sim/world/network/traffic_observer.hpp"

#include <cstdint>
#include <map>
#include <vector>

namespace atomix::sim {

enum class direction : std::uint8_t { to_client, from_client };

/// Asks whether a frame that was sent at `sent` or later went astray, on a connection that was
/// still in use between `used` and `until`.
struct gap_question {
  direction way = direction::to_client;
  sim_time sent = 0;
  sim_time used = 0;
  sim_time until = 0;
};

class connection_gaps {
 public:
  /// Records a gap on the way to `receiver`. `client` is the host that the connection serves.
  void add(const connection_end& receiver, host_id client, sim_time now);
  /// Records that the connection goes on after its gaps.
  void note_traffic(const connection_end& receiver, sim_time now);

  [[nodiscard]] bool is_disturbed(net::connection_id receiver) const {
    return by_receiver_.contains(receiver);
  }
  [[nodiscard]] bool has_gap(host_id client, const gap_question& asked) const;

 private:
  struct gaps {
    host_id client = 0;
    direction way = direction::to_client;
    std::vector<sim_time> times = {};  // ascending
    sim_time last_traffic = 0;
  };

  std::map<net::connection_id, gaps> by_receiver_;
};

}  // namespace atomix::sim
