// SPDX-License-Identifier: Apache-2.0
// Runs with large containers and tiny limits.

#include "instrumentation/planted.hpp"

#include <cstddef>
#include <cstdint>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::operator_client_test {
namespace {

/// Only the operator's client makes calls.
scenario without_calls(std::uint64_t seed) {
  scenario s;
  s.seed = seed;
  s.time = 12 * second;
  s.cluster.replicas = 3;
  s.cluster.clients = 1;
  s.cluster.snapshot_bytes = 256;
  return s;
}

TEST(operator_client, changes_containers_while_they_are_encoded) {
  scenario s = without_calls(1);
  s.cluster.container_entries = 96;
  s.cluster.slice_bytes = 4;
  s.cluster.part_bytes = 256;
  const run_report report = clean_run(s);
  for (const probe each : {probe::saved_before_change, probe::snapshot_pauses_applier})
    EXPECT_GT(report.probed[static_cast<std::size_t>(each)], 0U);
}

TEST(operator_client, finds_a_limit_that_a_snapshot_forgets) {
  bool is_found = false;
  for (std::uint64_t seed = 1; seed <= 20 && !is_found; ++seed) {
    scenario s = without_calls(seed);
    s.cluster.tiny_limits = 1;
    for (sim_time at = 1 * second; at < s.time - 1 * second; at += 700 * millisecond)
      s.faults.faults.push_back({fault_kind::killed, at, 20 * millisecond, 0, 1, 0});
    clean_run(s);
    plant(bug::queue_bytes_not_restored);
    is_found = !run(s, {}).ok();
    plant(bug::none);
  }
  EXPECT_TRUE(is_found);
}

}  // namespace
}  // namespace atomix::sim::operator_client_test
