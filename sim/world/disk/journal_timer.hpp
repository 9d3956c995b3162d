// SPDX-License-Identifier: Apache-2.0
/// \file Commits the journal of a disk every five seconds, as ext4 does.
#pragma once

#include "sim/world/disk/disk.hpp"
#include "sim/world/engine/time.hpp"

namespace atomix::sim {

class journal_timer {
 public:
  /// Call this before each use of the disk. All that it holds is then older than a commit that was
  /// due since the last use.
  void commit_if_due(disk& media, sim_time now) {
    constexpr sim_duration period = 5 * second;
    if (now < next_commit_) return;
    next_commit_ = (now / period + 1) * period;
    media.commit_journal();
  }

 private:
  sim_time next_commit_ = 0;
};

}  // namespace atomix::sim
