// SPDX-License-Identifier: Apache-2.0
/// \file What the history of a run, and the logs on its disks, say about it.
#pragma once

#include "sim/real/stalls.hpp"
#include "sim/real/torture_run.hpp"
#include "sim/service/history/client_history.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/run/cluster_system.hpp"
#include "sim/world/record/record.hpp"

#include "raft/core/entry.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim::real {

/// Runs the checks, and adds their results to a report. Requires: the history is closed.
class judgement {
 public:
  using logs = std::vector<std::vector<raft::entry>>;

  judgement(const sim::client_history& book, bool clocks_trusted, torture_report& report);

  /// Measures the longest time in which no call succeeded.
  void measure_silence(sim_time end_of_faults);
  /// Checks all calls at once by the order of the log. All members had the entries up to
  /// `committed`.
  void check_log(
      const absl::StatusOr<logs>& on_disk,
      std::uint64_t committed,
      sim::sim_time now,
      const replicas_seen& replicas = {});
  /// Checks each object separately for an order that explains all answers. Fills in the calls of
  /// `record`, which has its lanes. Places of calls are known if the log was checked before.
  void check_calls(sim::run_record& out, const more_words& words = {});
  /// Adds the calls that users' programs have recorded, and their verdict. Requires: `check_calls`
  /// and `system.judge` have run.
  void add_own_calls(sim::run_record& out, system_under_test& system);
  /// Declares that users' processes make calls too. Then only the log can explain the recorded
  /// answers.
  void expect_other_callers() { has_all_calls_ = false; }
  /// Declares when this process was stalled. Clients cannot notice anything on time then.
  void allow_for(stalls of_clients) { stalls_ = std::move(of_clients); }
  /// Turns the violations that this process's stalls could explain into doubts: those that rest on
  /// clocks after one long stall, and a slow recovery after stalls for a tenth of the run.
  void weigh();

 private:
  void violated(std::string property, std::string sentence);
  [[nodiscard]] std::vector<sim::sim_time> times_told(std::size_t entries, sim::sim_time now) const;

  const sim::client_history& book_;
  bool clocks_trusted_;
  bool has_all_calls_ = true;
  sim_time end_of_faults_ = 0;
  stalls stalls_;
  torture_report& report_;
  sim::call_places places_;
  std::vector<sim::history_violation> history_violations_;
};

}  // namespace atomix::sim::real
