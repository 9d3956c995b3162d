// SPDX-License-Identifier: Apache-2.0
// Runs with the operator. The scenarios in tests/sim/planted show that its checks find bugs.

#include <cstdint>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::operator_test {
namespace {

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

/// Three replicas, one client that only keeps its session alive, and this fault.
scenario scenario_with(const fault& f) {
  scenario s;
  s.time = 3 * second;
  s.cluster.replicas = 3;
  s.cluster.clients = 1;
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
  scenario s;
  s.seed = seed;
  s.time = 100 * millisecond;
  s.cluster.replicas = s.cluster.clients = 1;
  s.cluster.scripted_drill = drill;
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
    s.cluster.audit_rounds = 16;
    const sim_duration with = clean_run(s).simulated;
    if (seed == 1) {
      EXPECT_GT(with, clean_run(scenario_with_drill(seed, 0)).simulated + 2 * second);
    }
  }
}

TEST(cluster_operator, lower_numbers_of_drills_are_accepted_and_run_nothing) {
  const std::uint64_t without = clean_run(scenario_with_drill(1, 0)).trace_hash;
  for (std::uint64_t drill = 1; drill < drill_of_kinds; ++drill) {
    const auto read = parse_repro(to_json({scenario_with_drill(1, drill), "", "", ""}));
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(clean_run(read->what).trace_hash, without) << drill;
  }
}

// The member dropped the query when it lost its leader, and the client then sent it to that leader.
TEST(regression, a_read_stays_with_its_member_when_the_leader_dies) {
  clean_stored_run("", 938);
}

// A founder with an empty disk began a second cluster, and greeted a client of the first one
// before it knew its own cluster.
TEST(regression, a_client_with_a_session_is_refused_by_a_second_cluster) {
  clean_stored_run("", 2987);
}

// A recovery was repeated, and stores took its entry for the first one of the new cluster.
TEST(regression, a_repeated_recovery_keeps_the_state_of_a_store) {
  clean_stored_run();
}

// Each review of the kinds came right after a commit, which no passive member could have yet.
TEST(regression, a_passive_member_replaces_a_voter_under_steady_writes) {
  clean_stored_run();
}

// Each new snapshot was damaged, so the log was rightly kept behind the last intact one.
TEST(regression, replacing_damaged_snapshots_need_not_cut_the_log) {
  clean_stored_run();
}

// In coarse time, opening the connection took as long as waiting for a heartbeat.
TEST(regression, the_first_read_at_a_member_may_be_slow) {
  clean_stored_run("", 2793);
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

// n3 and n4 never offered the later types, so the last reads could not use them.
TEST(regression, a_cluster_of_format_1_with_lost_members_is_not_asked_for_later_types) {
  clean_stored_run();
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
        most_closed, report.probed[static_cast<std::size_t>(probe::overdue_session_closed)]);
  }
  EXPECT_GE(most_closed, 2U);
}

TEST(cluster_operator, sets_goals_beside_the_options_of_members) {
  scenario s = scenario_with({fault_kind::isolated_leader, 8 * second, 2 * second});
  s.time = 20 * second;
  s.cluster.balance_options = 7;
  run_options options;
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
  EXPECT_GE(report.elections, 2U);
}

// The next leader had no acknowledgement yet, refused the repeated request, and then completed the
// removal.
TEST(regression, a_removal_that_is_under_way_is_not_refused) {
  const fault removal{fault_kind::removed_member, 2 * second, 100 * millisecond};
  scenario s = scenario_with({fault_kind::slow_disks, 1'900 * millisecond, 1'100 * millisecond});
  s.faults.faults.push_back(removal);
  EXPECT_EQ(clean_run(s).mattered[removal.kind], 1U);
}

// A leader that was being removed handed over by itself, and reported that as the success of a
// transfer to another member.
TEST(regression, a_named_transfer_does_not_join_one_to_another_member) {
  clean_stored_run();
}

// A removed replica joined again during the inspection, so the cluster did not need the member.
TEST(regression, an_inspection_notices_a_replica_that_returns) {
  run_options options;
  options.seed = 2764;
  options.time = 20 * second;
  options.nodes = options.clients = 0;
  options.focus.reset();
  clean_run(options);
}

// The connection for a member's old number was taken for one to its replacement.
TEST(regression, a_connection_for_an_old_number_links_no_member) {
  clean_stored_run();
}

// The leader was cut off less than an election timeout before the inspection.
TEST(regression, status_needs_an_election_timeout_to_miss_a_member) {
  clean_stored_run();
}

// It was removed while it was away, by the change that followed the upgrade of the others.
TEST(regression, a_removed_member_with_a_log_of_format_1_is_only_refused) {
  clean_stored_run();
}

// A heartbeat for the old number waited in the mailbox and started a second renewal.
TEST(regression, a_message_for_an_old_number_is_dropped) {
  clean_stored_run();
}

// One replica had been removed before, so the cluster did not need the member.
TEST(regression, only_a_cluster_of_all_replicas_needs_the_member) {
  clean_stored_run();
}

// The leader waited for a member that was being mended, and that member for entries that the leader
// could not read.
TEST(regression, a_damaged_leader_without_snapshots_hands_over) {
  clean_run(stored_scenario());
}

// The leader kept its log for a transfer that the check no longer counted.
TEST(regression, a_member_with_an_emptied_disk_finishes_no_earlier_transfer) {
  clean_stored_run();
}

// A goal had made a member a spare, and the checks expected that it has the log and a vote.
TEST(regression, a_spare_stays_one_when_balancing_is_turned_off) {
  clean_run(stored_scenario());
}

// The configuration that ended the upgrade was lost with its leader.
TEST(regression, an_upgrade_is_finished_again_if_its_entry_was_lost) {
  clean_run(stored_scenario());
}

// Reordered parts of a large message broke the connection while a watch waited for a change.
TEST(regression, a_query_that_is_sent_again_may_wait_anew) {
  clean_stored_run();
}

// A partition swallowed the hello that told the second of two founders of their cluster.
TEST(regression, a_founder_that_goes_on_waiting_gets_another_hello) {
  clean_stored_run();
}

// The image was taken while the member was being mended, so it had the member's former number.
TEST(regression, a_disk_with_a_former_number_is_not_put_back) {
  clean_stored_run();
}

}  // namespace
}  // namespace atomix::sim::operator_test
