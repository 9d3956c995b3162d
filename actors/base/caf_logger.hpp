// SPDX-License-Identifier: Apache-2.0
/// \file Avoids the cost of CAF's own logger, which this project does not use.
#pragma once

#include <caf/logger.hpp>

namespace atomix::actors {

/// Schedulers call this before they run an actor. Spawning an actor sets the thread's current CAF
/// logger. From then on each step of an actor stores the actor's id there, under a lock: 4 % of the
/// work of a simulated cluster.
inline void forget_caf_logger() {
  if (caf::logger::current_logger() != nullptr) caf::logger::set_current_actor_system(nullptr);
}

}  // namespace atomix::actors
