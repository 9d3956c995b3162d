// SPDX-License-Identifier: Apache-2.0
/// \file A run that stands still, with all its guests, so that other runs can go on from there.
/// That only saves time: each of those gives the same outcome from its start.
#pragma once

#include "sim/run/forking.hpp"
#include "sim/testing/checkpoints/trunk.hpp"

#include <sys/types.h>

#include <chrono>
#include <optional>
#include <string>

namespace atomix::testing {

class checkpoint {
 public:
  /// Starts a child process, which runs the beginning and learns its places.
  /// Requires: the system has guests and no cluster.
  checkpoint(runner& runs, const run_beginning& beginning, std::chrono::milliseconds hang_limit);
  checkpoint(const checkpoint&) = delete;
  checkpoint& operator=(const checkpoint&) = delete;
  /// Ends that process, and its branches.
  ~checkpoint();

  /// Waits for the checkpoint, and runs the rest of `whole` from there. Returns nothing if the run
  /// has ended before it, if the guests cannot be forked, or if the branch dies.
  /// Forked children may call this side by side. Requires: see `sim::branch_point`.
  [[nodiscard]] std::optional<run_outcome> run(const sim::scenario& whole) const;
  /// Returns why the guests cannot be forked; empty unless that is known.
  [[nodiscard]] std::string refusal() const;
  /// The kernel adds this to the time of this process only when the checkpoint ends.
  [[nodiscard]] std::chrono::milliseconds cpu_time() const;

 private:
  const sim::system_description& about_;
  const sim::shared_page<trunk_status> status_ =
      sim::make_shared_page<trunk_status>();  // may be null
  local_socket requests_;
  pid_t trunk_ = -1;
};

}  // namespace atomix::testing
