// SPDX-License-Identifier: Apache-2.0
#include "instrumentation/fault_point.hpp"

#ifdef ATOMIX_SIMULATION

#include <utility>

namespace atomix {
namespace {
thread_local fault_point_listener* point_listener = nullptr;
}  // namespace

fault_point_listener* listen_to_fault_points(fault_point_listener* listener) {
  return std::exchange(point_listener, listener);
}

void fault_point(std::string_view point) {
  if (point_listener != nullptr) point_listener->reached(point);
}

}  // namespace atomix

#endif
