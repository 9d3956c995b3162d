// SPDX-License-Identifier: Apache-2.0
// A branch runs exactly as its scenario does from the start, whatever state the guests are in.
#include "sim/testing/checkpoints/checkpoint.hpp"

#include "sim/testing/command.hpp"
#include "sim/testing/node_system.hpp"
#include "sim/testing/search/aiming.hpp"
#include "sim/testing/search/extension.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <set>
#include <string>

#include "tests/project_paths.hpp"

namespace atomix::testing::checkpoint_test {
namespace {

constexpr std::chrono::minutes hang_limit{1};

std::string guest_program() {
  return program_directory() / "guest_program";
}

runner runner_of(const std::string& line, std::size_t count) {
  const command_options options{.ready = "^ready", .folder = "/", .show = {guest_program()}};
  runner runs{system_of_nodes(
      [=] { return experiment{}.without_cluster().nodes("db", count, command(line, options)); })};
  EXPECT_TRUE(runs.prepare({.time = std::chrono::seconds{2}, .faults = "kill,pause,halves"}).ok());
  runs.follow_places(sim::place_learning::events, false);
  return runs;
}

TEST(checkpoint, a_branch_runs_as_its_scenario_does_from_the_start) {
  runner runs = runner_of("cd /data && exec " + guest_program() + " keep-state", 2);
  runs.follow_places(sim::place_learning::survey, false);
  atlas known;
  known.learn(runs.draw(1), runs.run(runs.draw(1)).places);
  runs.follow_places(sim::place_learning::events, false);
  const auto draw = [&](std::uint64_t seed) {
    return with_aimed_faults(runs.draw(seed), known, {}, {runs.kinds()}).what;
  };
  std::set<std::uint64_t> hashes;
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    const sim::sim_duration length = seed % 4 * 300 * sim::millisecond;
    const sim::scenario first = draw(seed);
    const run_beginning beginning{beginning_of(first, runs.run(first).places, length), length};
    const checkpoint point{runs, beginning, hang_limit};
    for (const std::uint64_t other : {seed + 100, seed + 200}) {
      const sim::scenario whole = extended(beginning, draw(other));
      const run_outcome branch = point.run(whole).value_or(run_outcome{});
      const run_outcome straight = runs.run(whole);
      EXPECT_TRUE(straight.ok()) << straight.found.sentence;
      EXPECT_EQ(branch.trace_hash, straight.trace_hash) << other << " " << point.refusal();
      EXPECT_EQ(branch.places.cost, straight.places.cost) << other;
      hashes.insert(branch.trace_hash);
    }
  }
  EXPECT_GT(hashes.size(), 12U);
}

TEST(checkpoint, refuses_a_program_that_lies_on_the_disk_of_its_node) {
  runner runs =
      runner_of("cd /data && cp -n " + guest_program() + " own; exec ./own keep-state", 2);
  const checkpoint point{runs, {runs.draw(1), 0}, hang_limit};
  EXPECT_FALSE(point.run(runs.draw(1)).has_value());
  EXPECT_THAT(point.refusal(), ::testing::HasSubstr("private mapping"));
}

TEST(checkpoint, has_no_branch_if_its_run_ends_before_it) {
  runner runs = runner_of("exit 127", 2);
  const checkpoint point{runs, {runs.draw(1), 0}, hang_limit};
  EXPECT_FALSE(point.run(runs.draw(1)).has_value());
  EXPECT_EQ(point.refusal(), "");
}

}  // namespace
}  // namespace atomix::testing::checkpoint_test
