// SPDX-License-Identifier: Apache-2.0
/// \file How the time of day gets into the log: see resources/host/time_of_day.hpp.
#pragma once

#include "actors/node/node.hpp"

namespace atomix::actors {

/// If this node leads, and the clocks of a majority have reached a time that a resource awaits, it
/// proposes an entry with the time that they have reached. A clock may be set at any moment, so no
/// alarm is derived from it: a leader calls this at least once for each heartbeat.
void write_time_of_day(node_self self);

/// Tells the other members this one's time of day, if that is due.
void tell_time_of_day(node_self self);
void on_clock(node_self self, const peer_said& in);
[[nodiscard]] distance_status distance_of(node_self self);

}  // namespace atomix::actors
