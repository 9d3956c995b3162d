// SPDX-License-Identifier: Apache-2.0
/// \file One life of a simulated node or client: an actor system of its own in the shared world.
#pragma once

#include "sim/world/engine/local_clock.hpp"
#include "sim/world/engine/world.hpp"

#include <caf/fwd.hpp>

#include <memory>
#include <string>

namespace atomix {
class alarm_clock;
}  // namespace atomix

namespace atomix::sim {

class coordinator;

/// Creating and destroying one costs some 30 microseconds.
class process {
 public:
  process(world& w, std::string name, local_clock time);
  process(const process&) = delete;
  process& operator=(const process&) = delete;
  /// Kills the process if it is still alive. All handles to its actors must be gone.
  ~process();

  [[nodiscard]] process_id id() const { return id_; }
  [[nodiscard]] caf::actor_system& system();
  /// Makes the process's clock jump ahead. Timers that are then due fire.
  void jump_clock(sim_duration by);
  void set_clock_rate(std::uint64_t rate_ppm);
  /// Makes the clock act as if it had stood still since `since`.
  /// Requires: the process was paused all that time.
  void hold_clock(sim_time since);
  [[nodiscard]] const local_clock& clock() const { return time_; }
  /// For `actors::world::timer`.
  [[nodiscard]] std::shared_ptr<alarm_clock> timer() const;
  /// Ends the process abruptly: no actor does anything any more. Then handles to actors may be
  /// dropped, then this object.
  /// Requires: between two steps of the world.
  void kill();

 private:
  struct parts;
  world& world_;
  process_id id_;
  local_clock time_;
  std::unique_ptr<parts> parts_;
};

}  // namespace atomix::sim
