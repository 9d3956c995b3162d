// SPDX-License-Identifier: Apache-2.0
// Runs with the operator. tools/bug_zoo shows that its checks find the planted bugs M35 to M46.

#include <cstdint>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::operator_test {
namespace {

void expect_clean_seed(std::uint64_t seed) {
  run_options options;
  options.seed = seed;
  options.time = 20 * second;
  options.nodes = options.clients = 0;
  clean_run(options);
}

TEST(cluster_operator, each_of_its_faults_matters_when_it_is_the_only_kind) {
  for (const fault_kind kind : all_fault_kinds()) {
    if (!needs_operator(kind)) continue;
    std::uint64_t mattered = 0;
    for (std::uint64_t seed = 1; seed <= 10 && mattered == 0; ++seed) {
      run_options options;
      options.seed = seed;
      options.time = 10 * second;
      options.nodes = 3;
      options.faults = {kind};
      mattered = clean_run(options).mattered[kind];
    }
    EXPECT_GT(mattered, 0U) << to_string(kind);
  }
}

TEST(cluster_operator, a_report_changes_nothing) {
  run_options options;
  options.time = 8 * second;
  options.nodes = 3;
  options.faults = {fault_kind::cloned_disks, fault_kind::twin, fault_kind::restored_backup};
  for (options.seed = 1; options.seed <= 3; ++options.seed) {
    options.record = false;
    const std::uint64_t hash = clean_run(options).trace_hash;
    options.record = true;
    EXPECT_EQ(clean_run(options).trace_hash, hash);
  }
}

// The connection for a member's old number was taken for one to its replacement.
TEST(regression, a_connection_for_an_old_number_links_nobody) {
  expect_clean_seed(769);
}

// The leader was cut off less than an election timeout before the inspection.
TEST(regression, status_needs_an_election_timeout_to_miss_a_member) {
  expect_clean_seed(460);
}

// It was removed while it was away, by the change that followed the upgrade of the others.
TEST(regression, a_removed_member_with_a_log_of_format_1_is_only_refused) {
  expect_clean_seed(582);
}

// A heartbeat for the old number waited in the mailbox and started a second renewal.
TEST(regression, a_message_for_an_old_number_is_dropped) {
  expect_clean_seed(10735);
}

// One replica had been removed before, so the cluster did not need the member.
TEST(regression, only_a_cluster_of_all_replicas_needs_the_member) {
  expect_clean_seed(12888);
}

}  // namespace
}  // namespace atomix::sim::operator_test
