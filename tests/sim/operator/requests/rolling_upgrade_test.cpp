// SPDX-License-Identifier: Apache-2.0
// Upgrades without other faults: replicas go back and forth, and features wait.
#include "sim/service/run/cluster_system.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"

#include "instrumentation/planted.hpp"

#include <absl/strings/match.h>

#include <cstdint>
#include <string>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::rolling_upgrade_test {
namespace {

/// All three replicas begin with the older program.
scenario upgrade_of_three(std::uint64_t seed) {
  scenario s = cluster_scenario();
  s.seed = seed;
  s.time = 8 * second;
  cluster_of(s).replicas = 3;
  cluster_of(s).clients = 1;
  cluster_of(s).snapshot_bytes = 256;
  cluster_of(s).older_programs = 7;
  cluster_of(s).upgrade_ms = 2'000;
  return s;
}

std::string trace_of(const scenario& s) {
  std::string text;
  run_options options = catalog_run();
  options.trace = [&text](const std::string& line) {
    text += line;
  };
  expect_no_violations(run(s, options), s.seed);
  return text;
}

std::string check_that_finds(bug which, const scenario& s) {
  plant(which);
  const run_report report = run(s, catalog_run());
  plant(bug::none);
  return report.ok() ? "" : report.violations.front().property;
}

TEST(rolling_upgrade, replicas_go_back_and_the_upgrade_is_finished_later) {
  scenario s = upgrade_of_three(1);
  cluster_of(s).rollbacks = 7;
  cluster_of(s).finish = finish_after_faults;
  const std::string trace = trace_of(s);
  for (const char* name : {"n1", "n2", "n3"})
    EXPECT_TRUE(absl::StrContains(trace, std::string{name} + " goes back to the older program"));
  EXPECT_TRUE(absl::StrContains(trace, "now uses 'goal of balancing', 'keep-alives of several"));
}

TEST(rolling_upgrade, a_replica_that_goes_back_too_late_stops_and_is_upgraded) {
  bool has_stopped = false;
  for (std::uint64_t seed = 1; seed <= 100 && !has_stopped; ++seed) {
    scenario s = upgrade_of_three(seed);
    cluster_of(s).older_types = 1;
    cluster_of(s).rollbacks = 7;
    has_stopped = absl::StrContains(trace_of(s), "lacks a feature, and is upgraded");
  }
  EXPECT_TRUE(has_stopped);
}

TEST(rolling_upgrade, no_feature_comes_on_by_itself) {
  scenario s = upgrade_of_three(1);
  cluster_of(s).finish = finish_never;
  const std::string trace = trace_of(s);
  // The last reads of the client need this type, and nothing else.
  EXPECT_TRUE(absl::StrContains(trace, "the cluster now uses 'type multimap'."));
  EXPECT_FALSE(absl::StrContains(trace, "the cluster now uses 'keep-alives"));
  EXPECT_EQ(check_that_finds(bug::features_come_unasked, s), "features wait for a need");
}

}  // namespace
}  // namespace atomix::sim::rolling_upgrade_test
