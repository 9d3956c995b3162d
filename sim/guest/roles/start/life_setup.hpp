// SPDX-License-Identifier: Apache-2.0
/// \file Connects the kernel of a node to the disks, the network and the clocks of its run.
#pragma once

#include "sim/guest/roles/verdicts/guest_judge.hpp"
#include "sim/world/nodes/process_environment.hpp"

#include <cstddef>
#include <map>
#include <memory>

namespace atomix::guest {

/// Lives as long as one life of a node.
class life_setup {
 public:
  life_setup(const guest_judge::subject& of, sim::process_environment& clocks);

  /// Returns the setup for the next start, without the callbacks for its output and its exits.
  /// Requires: the disk has its first data. Throws `tracing_error`.
  [[nodiscard]] kernel_setup for_next_start();
  /// The last id that a process had before this start. A power cut resets it.
  [[nodiscard]] pid_t last_id() const { return ids_.last; }
  void note_last_id(pid_t id) { ids_.last = id; }
  /// Requires: the node's kernel is gone.
  void cut_power_of_shared_volumes() const;

 private:
  /// What the kernel of a node keeps from one command to the next.
  struct used_ids {
    std::weak_ptr<sim::disk> scratch;  // a power cut ends it, and so the count
    pid_t last = init_process;
  };

  [[nodiscard]] moment draw_sync_time();
  [[nodiscard]] disk_user user_of_shared() const;

  guest_judge::subject of_;
  const sim::guest_link& link_ = of_.link;
  sim::process_environment& clocks_;
  const kernel_rules rules_ = kernel_rules::drawn(link_.parts.world.rng_for("kernel of guests"));
  used_ids& ids_ = link_.stage.shared<std::map<std::size_t, used_ids>>()[link_.node];
};

}  // namespace atomix::guest
