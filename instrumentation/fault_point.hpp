// SPDX-License-Identifier: Apache-2.0
/// \file Named places in production code at which the simulator may inject a fault, and whose
/// visits it counts. They cost nothing in other builds.
#pragma once

#ifdef ATOMIX_COMMON
#error "This differs in the simulator: include it in the source itself, and run cmake again."
#endif

#include <string_view>

namespace atomix {

#ifdef ATOMIX_SIMULATION

class fault_point_listener {
 public:
  fault_point_listener() = default;
  fault_point_listener(const fault_point_listener&) = delete;
  fault_point_listener& operator=(const fault_point_listener&) = delete;
  virtual ~fault_point_listener() = default;
  /// Must change nothing that the caller can see. Any fault that it decides on happens after the
  /// current step.
  virtual void reached(std::string_view point) = 0;
};
/// Sets the listener of this thread. Returns the previous one, or null.
fault_point_listener* listen_to_fault_points(fault_point_listener* listener);

/// Reports that execution has reached this point. `point` is a name such as "log.before_sync",
/// unique in the project and never computed.
void fault_point(std::string_view point);

#else

constexpr void fault_point(std::string_view /*point*/) {}

#endif

}  // namespace atomix
