// SPDX-License-Identifier: Apache-2.0
// Faults that wait for their target find it, and find the same one in a replay.
#include "sim/service/run/catalog_files.hpp"
#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/scenario/drawn_scenario.hpp"

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim {
namespace {

scenario hunt_of(fault_kind kind, std::uint64_t seed, std::uint64_t detail) {
  scenario s = draw_scenario({seed, 10 * second, 5, 3, {}, false});
  cluster_of(s) = {};
  s.faults.faults.push_back({kind, 1 * second, 8 * second, seed, 0, detail});
  return s;
}

TEST(hunt, leaders_are_struck_one_after_the_other) {
  std::uint64_t elections = 0;
  std::uint64_t struck = 0;
  for (std::uint64_t detail = 0; detail < 10; ++detail) {
    const run_report report = clean_run(hunt_of(fault_kind::hunted_leader, 1 + detail, detail));
    elections += counts_of(report).elections;
    struck += report.fired.at(fault_kind::hunted_leader);
  }
  EXPECT_GT(struck, 50U);
  EXPECT_GT(elections, 40U);
}

TEST(hunt, candidates_are_found_when_an_election_is_needed) {
  std::uint64_t struck = 0;
  for (std::uint64_t detail = 0; detail < 10; ++detail) {
    scenario s = hunt_of(fault_kind::hunted_candidate, 1 + detail, detail);
    for (std::uint64_t i = 0; i < 4; ++i)
      s.faults.faults.push_back(
          {fault_kind::isolated_leader, (2 + 2 * i) * second, 1 * second, 0, 0, 0});
    struck += clean_run(s).fired[fault_kind::hunted_candidate];
  }
  EXPECT_GT(struck, 20U);
}

TEST(hunt, newcomers_are_struck_once_each) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    scenario s = hunt_of(fault_kind::hunted_newcomer, seed, 0);
    s.faults.faults.front().start = 0;
    const run_report report = clean_run(s);
    // Each is paused, and then is cut off.
    EXPECT_EQ(report.fired.at(fault_kind::hunted_newcomer), 2 * cluster_of(s).clients);
  }
}

TEST(hunt, a_replay_strikes_the_same_replicas) {
  const scenario drawn = hunt_of(fault_kind::hunted_leader, 7, 5);
  const auto read = parse_repro(to_json({drawn, "", "", ""}));
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(clean_run(read->what).trace_hash, clean_run(drawn).trace_hash);
}

TEST(hunt, a_lone_leader_is_struck_too) {
  scenario s = hunt_of(fault_kind::hunted_leader, 3, 1);
  cluster_of(s).replicas = 1;
  EXPECT_GT(clean_run(s).fired.at(fault_kind::hunted_leader), 0U);
}

}  // namespace
}  // namespace atomix::sim
