// SPDX-License-Identifier: Apache-2.0
// Faults that wait for a probe begin there, and hit the host that they aim at.
#include "sim/service/run/catalog_files.hpp"
#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"

#include "instrumentation/probe.hpp"

#include <cstdint>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::fault_triggers_test {
namespace {

std::uint64_t times(const run_report& report, probe what) {
  return counts_of(report).probed[static_cast<std::size_t>(what)];
}

/// The leader of three replicas is stopped after 2 s, and `strike` waits for its transfer.
scenario transfer_with(fault_kind strike, fault_aim aim, std::uint64_t skip = 0) {
  scenario s = cluster_scenario();
  s.time = 5 * second;
  cluster_of(s).replicas = 3;
  cluster_of(s).clients = 1;
  const fault_trigger trigger{probe::transfer_begins, skip, 0, 1 * second};
  s.faults.faults = {
      {.kind = strike, .start = 1 * second, .duration = 3 * second, .aim = aim, .trigger = trigger},
      {.kind = fault_kind::stopped, .start = 2 * second, .aim = fault_aim::leader}};
  return s;
}

TEST(fault_triggers, a_successor_that_is_killed_makes_the_transfer_fail) {
  const run_report report = clean_run(transfer_with(fault_kind::killed, fault_aim::successor));
  EXPECT_EQ(report.fired.at(fault_kind::killed), 1U);
  EXPECT_EQ(times(report, probe::transfer_failed), 1U);
}

TEST(fault_triggers, a_fault_without_delay_drops_the_messages_of_its_step) {
  const run_report report = clean_run(transfer_with(fault_kind::isolated, fault_aim::source));
  EXPECT_EQ(times(report, probe::timeout_now_sent), 1U);
  EXPECT_EQ(times(report, probe::leadership_taken_over), 0U);
}

TEST(fault_triggers, a_fault_is_dropped_if_its_moment_does_not_come_in_its_window) {
  scenario too_early = transfer_with(fault_kind::killed, fault_aim::successor);
  too_early.faults.faults.front().duration = 500 * millisecond;
  for (const scenario& s :
       {too_early, transfer_with(fault_kind::killed, fault_aim::successor, 1)}) {
    const run_report report = clean_run(s);
    EXPECT_FALSE(report.fired.contains(fault_kind::killed));
    EXPECT_EQ(times(report, probe::leadership_taken_over), 1U);
  }
}

// The check of sessions excused only the client that the plan names, and not the one that was hit.
TEST(fault_triggers, a_client_that_is_paused_at_a_probe_may_notice_its_expiry_late) {
  scenario s = cluster_scenario();
  s.time = 8 * second;
  cluster_of(s).replicas = 1;
  cluster_of(s).clients = 2;
  cluster_of(s).session_timeout_ms = 2'500;
  for (const std::size_t target : {0U, 1U}) {
    s.faults.faults = {
        {.kind = fault_kind::client_paused,
         .duration = 7 * second,
         .target = target,
         .detail = 1,
         .aim = fault_aim::source,
         .trigger = fault_trigger{probe::session_confirmed, 0, 0, 5 * second}}};
    EXPECT_EQ(times(clean_run(s), probe::session_gives_itself_up), 1U);
  }
}

/// A pause waits for a rare probe, and a kill waits for that pause.
scenario strikes_at_rare_probe() {
  scenario s = transfer_with(fault_kind::paused, fault_aim::source);
  fault first = s.faults.faults.front();
  first.start = 1'900 * millisecond;
  first.trigger = fault_trigger{.length = second, .awaits = trigger_event::rare_probe};
  fault next = first;
  next.kind = fault_kind::killed;
  next.trigger = fault_trigger{.length = second, .awaits = trigger_event::strike};
  s.faults.faults = {first, next, s.faults.faults.back()};
  return s;
}

TEST(fault_triggers, a_fault_strikes_at_a_rare_probe_and_a_second_one_follows) {
  const run_report report = clean_run(strikes_at_rare_probe());
  EXPECT_EQ(report.fired.at(fault_kind::paused), 1U);
  EXPECT_EQ(report.fired.at(fault_kind::killed), 1U);
}

TEST(fault_triggers, no_probe_is_rare_in_an_idle_cluster) {
  scenario s = strikes_at_rare_probe();
  s.faults.faults.pop_back();
  for (fault& each : s.faults.faults)
    each.start = 20 * second;
  s.time = 23 * second;
  EXPECT_TRUE(clean_run(s).fired.empty());
}

TEST(fault_triggers, a_file_runs_the_same) {
  for (const scenario& s :
       {transfer_with(fault_kind::killed, fault_aim::successor), strikes_at_rare_probe()}) {
    const auto read = parse_repro(to_json({s, "", "", ""}));
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(read->what.faults.faults, s.faults.faults);
    EXPECT_EQ(clean_run(read->what).trace_hash, clean_run(s).trace_hash);
  }
}

}  // namespace
}  // namespace atomix::sim::fault_triggers_test
