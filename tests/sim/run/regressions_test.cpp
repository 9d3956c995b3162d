// SPDX-License-Identifier: Apache-2.0
// Mistakes of the simulator that a scenario in code shows. Stored ones are in tests/sim/scenarios.
#include "sim/service/scenario/cluster_scenario.hpp"

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim {
namespace {

// The restarts of an upgrade fell into a time that counted as free of faults.
TEST(regression, an_upgrade_is_no_quiet_time) {
  scenario s = cluster_scenario();
  s.time = 20 * second;
  cluster_of(s).upgrade_ms = 8'000;
  EXPECT_TRUE(fault_free_window_until(s, s.time).holds_at(9 * second));
  cluster_of(s).older_programs = 1;
  EXPECT_FALSE(fault_free_window_until(s, s.time).holds_at(9 * second));
  EXPECT_TRUE(fault_free_window_until(s, s.time).holds_at(19 * second));
  cluster_of(s).rollbacks = 1;
  EXPECT_FALSE(fault_free_window_until(s, s.time).holds_at(19 * second));
}

// The only server that a client was told of moved before the client had connected.
TEST(regression, a_member_moves_only_when_the_clients_that_know_it_alone_have_connected) {
  scenario s = cluster_scenario();
  s.time = 6 * second;
  cluster_of(s).replicas = 3;
  cluster_of(s).clients = 1;
  cluster_of(s).untold = 0b110;
  for (const sim_time at : {sim_time{1}, 3 * second})
    s.faults.faults.push_back({.kind = fault_kind::moved_member, .start = at, .duration = second});
  for (sim_time at = second; at < s.time; at += 100 * millisecond)
    s.calls.push_back({at, 0, 0, at});
  EXPECT_EQ(clean_run(s).fired[fault_kind::moved_member], 1U);
}

}  // namespace
}  // namespace atomix::sim
