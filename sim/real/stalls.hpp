// SPDX-License-Identifier: Apache-2.0
/// \file When the thread of the clients did not get to run, because the machine was busy.
#pragma once

#include "sim/world/engine/time.hpp"

#include <algorithm>
#include <vector>

namespace atomix::sim::real {

class stalls {
 public:
  /// Records one turn of the thread, if it was long enough to count as a stall.
  void add_turn(sim_time from, sim_time to) {
    if (to - from < shortest) return;
    all_.push_back({from, to});
    total_ += to - from;
  }

  [[nodiscard]] bool cover(sim_time at) const {
    return std::any_of(all_.begin(), all_.end(), [at](const stall& each) {
      return each.from <= at && at <= each.to;
    });
  }
  [[nodiscard]] sim_duration total() const { return total_; }

 private:
  struct stall {
    sim_time from;
    sim_time to;
  };
  static constexpr sim_duration shortest = 100 * millisecond;

  std::vector<stall> all_;
  sim_duration total_ = 0;
};

}  // namespace atomix::sim::real
