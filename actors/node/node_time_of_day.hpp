// SPDX-License-Identifier: Apache-2.0
/// \file How the time of day gets into the log: see resources/host/time_of_day.hpp.
#pragma once

#include "actors/node/node.hpp"

namespace atomix::actors {

/// If this node leads, and its clock shows a time that a resource awaits, it proposes an entry with
/// what the clock shows. The clock may be set at any moment, so no alarm is derived from it: a
/// leader calls this at least once for each heartbeat.
void write_time_of_day(node_self self);

}  // namespace atomix::actors
