// SPDX-License-Identifier: Apache-2.0
/// \file Finds a command that fails in the same way at each start, before the guests are ready.
#pragma once

#include "sim/world/nodes/guest_stage.hpp"

#include <cstddef>
#include <map>

namespace atomix::guest {

/// The guests of a run share one. A client may fail for as long as its server is starting, so
/// failures count only while no node makes progress.
class first_starts {
 public:
  static constexpr int failures_max = 10;

  /// Call this when a node that has never been ready exits. Returns true if it is hopeless.
  [[nodiscard]] bool on_failure(const sim::guest_stage& stage, std::size_t node, int status) {
    std::size_t starting = 0;
    bool are_all_failing = true;
    for (std::size_t i = 0; i < stage.nodes().size(); ++i) {
      if (stage.phase_of(i) != sim::guest_phase::starting) continue;
      ++starting;
      are_all_failing = are_all_failing && failures_[i].count >= failures_max / 2;
    }
    if (starting != starting_) failures_.clear();
    starting_ = starting;
    failures& own = failures_[node];
    own = {status, own.status == status ? own.count + 1 : 1};
    return own.count >= failures_max && are_all_failing;
  }

 private:
  struct failures {
    int status = 0;
    int count = 0;  // in a row, with that status
  };

  std::map<std::size_t, failures> failures_;
  std::size_t starting_ = 0;
};

}  // namespace atomix::guest
