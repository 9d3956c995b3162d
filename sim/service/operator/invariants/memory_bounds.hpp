// SPDX-License-Identifier: Apache-2.0
/// \file Checks what replicas hold in memory against its limits: cached entries, entries on their
/// way to a follower, and the queues that metrics report.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

namespace atomix::sim {

class memory_bounds {
 public:
  explicit memory_bounds(operator_context& context) : context_(context) {}

  void stepped(const core_step& step);
  /// Looks at the leader's queues now and then, until the faults end.
  void watch_queues();
  /// Checks the queues once sessions with too many events must have ended. Lets the world run.
  void check_at_rest();

 private:
  void check_cache(const core_step& step, index_t applied);
  void check_inflight(const core_step& step);
  void report(node_id node, const std::string& sentence) const;

  operator_context& context_;
};

}  // namespace atomix::sim
