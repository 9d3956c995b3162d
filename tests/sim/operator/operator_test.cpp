// SPDX-License-Identifier: Apache-2.0
// Runs with the operator. The scenarios in tests/sim/planted show that its checks find bugs.

#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/run/cluster_system.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"

#include <cstdint>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::operator_test {
namespace {

TEST(cluster_operator, each_of_its_faults_matters_when_it_is_the_only_kind) {
  for (const fault_kind kind : all_fault_kinds()) {
    if (!needs_operator(kind)) continue;
    std::uint64_t mattered = 0;
    for (std::uint64_t seed = 1; seed <= 10 && mattered == 0; ++seed) {
      run_options options = catalog_run();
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
  run_options options = catalog_run();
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

/// Three replicas, one client that only keeps its session alive, and this fault.
scenario scenario_with(const fault& f) {
  scenario s = cluster_scenario();
  s.time = 3 * second;
  cluster_of(s).replicas = 3;
  cluster_of(s).clients = 1;
  s.faults.faults = {f};
  return s;
}

TEST(cluster_operator, leaders_and_followers_are_removed_and_replaced) {
  for (const fault_kind kind : {fault_kind::removed_member, fault_kind::replaced_member}) {
    for (std::size_t target = 0; target < 3; ++target) {
      const fault f{kind, 2 * second, 100 * millisecond, target, 0, 1};
      EXPECT_EQ(clean_run(scenario_with(f)).mattered[kind], 1U) << to_string(kind) << target;
    }
  }
}

/// A run of one replica and one client that is as short as possible, and then this drill.
scenario scenario_with_drill(std::uint64_t seed, std::uint64_t drill) {
  scenario s = cluster_scenario();
  s.seed = seed;
  s.time = 100 * millisecond;
  cluster_of(s).replicas = cluster_of(s).clients = 1;
  cluster_of(s).scripted_drill = drill;
  return s;
}

TEST(cluster_operator, the_drills_of_kinds_and_reads_run_and_pass) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const sim_duration without = clean_run(scenario_with_drill(seed, 0)).simulated;
    for (const std::uint64_t drill : {drill_of_kinds, drill_of_reads})
      EXPECT_GT(clean_run(scenario_with_drill(seed, drill)).simulated, without) << drill;
  }
}

TEST(cluster_operator, the_drills_of_kinds_and_reads_pass_with_more_seeds) {
  for (std::uint64_t seed = 5; seed <= 80; ++seed)
    clean_run(scenario_with_drill(seed, seed % 2 == 0 ? drill_of_reads : drill_of_kinds));
}

TEST(cluster_operator, audits_run_and_pass) {
  for (std::uint64_t seed = 1; seed <= 24; ++seed) {
    scenario s = scenario_with_drill(seed, 0);
    cluster_of(s).audit_rounds = 16;
    const sim_duration with = clean_run(s).simulated;
    if (seed == 1) {
      EXPECT_GT(with, clean_run(scenario_with_drill(seed, 0)).simulated + 2 * second);
    }
  }
}

TEST(cluster_operator, its_load_reaches_a_small_quota_and_small_disks) {
  for (const std::uint64_t small_disks : {0U, 7U}) {
    scenario s = scenario_with({fault_kind::killed, second, 500 * millisecond, 0, 1});
    s.time = 12 * second;
    cluster_of(s).segment_bytes = 16U << 10U;
    cluster_of(s).space_bytes = 64U << 10U;
    cluster_of(s).small_disks = small_disks;
    const run_report report = clean_run(s);
    for (const conditional which : {conditional::space_limit, conditional::space_refusal})
      EXPECT_GT(counts_of(report).checks.at(static_cast<std::size_t>(which)).checked, 0U);
  }
}

// A reset overtook the refusal, and the reserve had not yet heard that it was a member.
TEST(regression, a_reserve_that_is_removed_right_after_it_joined_stops) {
  clean_run(scenario_with_drill(511, drill_of_kinds));
}

// The leader held the keep-alive back for a transfer, and closed the session right behind it.
TEST(regression, a_held_keep_alive_keeps_an_overdue_session) {
  const fault f{.kind = fault_kind::late_keep_alive, .detail = 2};
  run_report report = clean_run(scenario_with(f));
  EXPECT_EQ(report.mattered[f.kind], 1U);
}

TEST(cluster_operator, sessions_become_overdue_together_among_other_faults) {
  fault f{
      .kind = fault_kind::late_keep_alive,
      .start = 2 * second,
      .duration = 10 * second,
      .detail = 2};
  f.sessions = 6;
  std::uint64_t most_closed = 0;
  // The detail decides which sessions stay silent.
  for (f.detail = 0; f.detail < 4; ++f.detail) {
    scenario s = scenario_with(f);
    s.time = 12 * second;
    run_report report = clean_run(s);
    EXPECT_EQ(report.mattered[f.kind], 1U);
    most_closed = std::max<std::uint64_t>(
        most_closed,
        counts_of(report).probed[static_cast<std::size_t>(probe::overdue_session_closed)]);
  }
  EXPECT_GE(most_closed, 2U);
}

TEST(cluster_operator, sets_goals_beside_the_options_of_members) {
  scenario s = scenario_with({fault_kind::isolated_leader, 8 * second, 2 * second});
  s.time = 20 * second;
  cluster_of(s).balance_options = 7;
  run_options options = catalog_run();
  std::set<std::string> goals;
  options.trace = [&goals](const std::string& line) {
    if (const std::size_t at = line.find("balancing"); at != std::string::npos)
      goals.insert(line.substr(at));
  };
  expect_no_violations(run(s, options), s.seed);
  EXPECT_GE(goals.size(), 3U);
}

TEST(cluster_operator, a_stalled_write_outlasts_the_leader) {
  fault f{fault_kind::slow_disk, second, 2 * second};
  f.aim = fault_aim::leader;
  f.stall = 1;
  scenario s = scenario_with(f);
  s.faults.faults.push_back(
      {fault_kind::isolated_leader, 1'500 * millisecond, 1'400 * millisecond});
  s.calls = {{1'100 * millisecond, 0, 0, 1}};
  run_report report = clean_run(s);
  EXPECT_EQ(report.mattered[f.kind], 1U);
  EXPECT_GE(counts_of(report).elections, 2U);
}

// The next leader had no acknowledgement yet, refused the repeated request, and then completed the
// removal.
TEST(regression, a_removal_that_is_under_way_is_not_refused) {
  const fault removal{fault_kind::removed_member, 2 * second, 100 * millisecond};
  scenario s = scenario_with({fault_kind::slow_disks, 1'900 * millisecond, 1'100 * millisecond});
  s.faults.faults.push_back(removal);
  EXPECT_EQ(clean_run(s).mattered[removal.kind], 1U);
}

// A removed replica joined again during the inspection, so the cluster did not need the member.
TEST(regression, an_inspection_notices_a_replica_that_returns) {
  run_options options = catalog_run();
  options.seed = 2764;
  options.time = 20 * second;
  options.nodes = options.clients = 0;
  options.about = describe_catalog({.focus = std::nullopt});
  clean_run(options);
}

}  // namespace
}  // namespace atomix::sim::operator_test
