// SPDX-License-Identifier: Apache-2.0
// Runs with large containers and tiny limits.

#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/run/cluster_system.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"

#include "instrumentation/planted.hpp"

#include <cstddef>
#include <cstdint>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::operator_client_test {
namespace {

/// Only the operator's client makes calls.
scenario without_calls(std::uint64_t seed) {
  scenario s = cluster_scenario();
  s.seed = seed;
  s.time = 12 * second;
  cluster_of(s).replicas = 3;
  cluster_of(s).clients = 1;
  cluster_of(s).snapshot_bytes = 256;
  return s;
}

TEST(operator_client, changes_containers_while_they_are_encoded) {
  scenario s = without_calls(1);
  cluster_of(s).container_entries = 96;
  cluster_of(s).slice_bytes = 4;
  cluster_of(s).part_bytes = 256;
  const run_report report = clean_run(s);
  for (const probe each : {probe::saved_before_change, probe::snapshot_pauses_applier})
    EXPECT_GT(counts_of(report).probed[static_cast<std::size_t>(each)], 0U);
}

TEST(operator_client, finds_a_limit_that_a_snapshot_forgets) {
  bool is_found = false;
  for (std::uint64_t seed = 1; seed <= 20 && !is_found; ++seed) {
    scenario s = without_calls(seed);
    cluster_of(s).tiny_limits = 1;
    for (sim_time at = 1 * second; at < s.time - 1 * second; at += 700 * millisecond)
      s.faults.faults.push_back({fault_kind::killed, at, 20 * millisecond, 0, 1, 0});
    clean_run(s);
    plant(bug::queue_bytes_not_restored);
    is_found = !run(s, catalog_run()).ok();
    plant(bug::none);
  }
  EXPECT_TRUE(is_found);
}

}  // namespace
}  // namespace atomix::sim::operator_client_test
