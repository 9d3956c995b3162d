// SPDX-License-Identifier: Apache-2.0
/// \file How full a bounded queue is, for metrics.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

namespace atomix {

/// The fill level of a queue. If each session or connection has its own, that of the fullest.
struct queue_level {
  std::string name;         ///< its label in the metrics
  std::uint64_t limit = 0;  ///< its capacity, in the unit of `used`
  std::uint64_t used = 0;   ///< the highest level noted

  /// Raises `used` to `level`; never lowers it.
  void note(std::uint64_t level) { used = std::max(used, level); }
};

}  // namespace atomix
