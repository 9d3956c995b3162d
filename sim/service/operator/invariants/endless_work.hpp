// SPDX-License-Identifier: Apache-2.0
/// \file Finds work that members repeat without end. No answer is wrong because of such work, and
/// it may stop once the load does, so no other check sees it.
#pragma once

#include "sim/service/history/fault_free_window.hpp"
#include "sim/service/operator/context/operator_context.hpp"
#include "sim/service/wire/exchange.hpp"

namespace atomix::sim {

/// Elections, hellos and the installation of snapshots are the work of recovery: it must end when
/// the faults have.
class endless_work final : public frame_watcher {
 public:
  explicit endless_work(operator_context& context)
      : frame_watcher(context.cluster.traffic()), context_(context) {}

  /// No recovery may go on within this window, although clients make calls.
  void expect_none_in(const fault_free_window& quiet) { quiet_ = quiet; }
  /// Lets the world run until the healed members have been at rest for a while.
  void check_at_rest();

 private:
  void on_frame(const arriving_frame& frame) override;
  [[nodiscard]] bool is_healed_member(host_id host, process_id process) const;
  void report(const char* when) const;

  operator_context& context_;
  fault_free_window quiet_;
  unsigned rounds_in_window_ = 0;
  sim_time last_request_ = 0;  // the last request of a recovery; the next three fields describe it
  exchange kind_ = exchange::hello;
  host_id asker_ = 0;
  host_id answerer_ = 0;
};

}  // namespace atomix::sim
