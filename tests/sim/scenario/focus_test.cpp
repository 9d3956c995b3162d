// SPDX-License-Identifier: Apache-2.0
// Each focus is drawn, stays within its limits, and makes its moments common.
#include "sim/service/scenario/focus.hpp"

#include "sim/service/run/catalog_files.hpp"
#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/run/cluster_system.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"
#include "sim/service/workload/catalog.hpp"

#include "instrumentation/probe.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::focus_test {
namespace {

run_options options_of(std::uint64_t seed, std::optional<run_focus> focus) {
  run_options options = catalog_run();
  options.seed = seed;
  options.time = 8 * second;
  options.nodes = 3;
  options.clients = 2;
  options.about = describe_catalog({.focus = focus});
  return options;
}

std::string file_of(const scenario& s) {
  return to_json({s, "", "", ""});
}

TEST(focus, each_is_drawn_and_its_name_draws_the_same_scenario) {
  std::map<run_focus, int> runs;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    const scenario drawn = scenario_of(options_of(seed, std::nullopt));
    ++runs[cluster_of(drawn).focus];
    const auto named = parse_focus(to_string(cluster_of(drawn).focus));
    ASSERT_TRUE(named.ok()) << named.status();
    const std::string file = file_of(drawn);
    ASSERT_EQ(file_of(scenario_of(options_of(seed, *named))), file) << seed;
    const auto read = parse_repro(file);
    ASSERT_TRUE(read.ok()) << seed << ": " << read.status();
    ASSERT_EQ(read->what.faults.faults, drawn.faults.faults) << seed;
  }
  EXPECT_EQ(runs.size(), 8U);
  EXPECT_GT(runs[run_focus::none], 60);
}

TEST(focus, keeps_to_the_allowed_kinds_and_time) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    run_options options = options_of(seed, std::nullopt);
    options.faults = {fault_kind::stopped, fault_kind::isolated};
    EXPECT_EQ(cluster_of(scenario_of(options)).focus, run_focus::none);
    options.about = describe_catalog({.focus = run_focus::transfers});
    for (const fault& f : scenario_of(options).faults.faults) {
      EXPECT_TRUE(options.faults.contains(f.kind));
      EXPECT_LE(f.start + f.duration, options.time);
    }
  }
}

TEST(focus, one_type_calls_one_program) {
  const scenario drawn = scenario_of(options_of(1, run_focus::one_type));
  // Any run may get the added programs too.
  const catalog_programs& ours = catalog();
  std::map<std::size_t, int> calls;
  for (const planned_call& c : drawn.calls)
    if (c.program < ours.programs.size() - ours.added) ++calls[c.program];
  ASSERT_EQ(calls.size(), 1U);
  EXPECT_GT(calls.begin()->second, 100);
}

TEST(focus, reaches_its_moment_in_many_runs) {
  const std::map<run_focus, probe> moments{
      {run_focus::forming, probe::cluster_founded},
      {run_focus::members, probe::joint_committed},
      {run_focus::transfers, probe::timeout_now_sent},
      {run_focus::snapshots, probe::snapshot_sent},
      {run_focus::sessions, probe::session_reattaches}};
  for (const auto& [focus, moment] : moments) {
    int runs = 0;
    for (std::uint64_t seed = 1; seed <= 8; ++seed)
      runs +=
          counts_of(clean_run(options_of(seed, focus))).probed[static_cast<std::size_t>(moment)] > 0
              ? 1
              : 0;
    EXPECT_GE(runs, 3) << to_string(focus);
  }
}

TEST(focus, an_unknown_focus_is_refused_with_the_known_ones) {
  const auto refused = parse_focus("weather");
  ASSERT_FALSE(refused.ok());
  EXPECT_NE(refused.status().message().find("one-type"), std::string::npos);
}

}  // namespace
}  // namespace atomix::sim::focus_test
