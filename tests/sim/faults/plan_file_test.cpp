// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fitted_plan.hpp"
#include "sim/world/plans/partition_shapes.hpp"

#include <gtest/gtest.h>

namespace atomix::sim::plan_file_test {
namespace {

auto fitted(const std::string& step, plan_world world = {}) {
  return fitted_plan::fit(parse_plan("[[step]]\n" + step, "p.toml"), world);
}

TEST(plan_file, a_bridge_is_counted_from_the_leader) {
  const auto plan = fitted("partition = [['leader', 'follower1'], ['follower1', 'follower2']]");
  ASSERT_TRUE(plan.ok()) << plan.status();
  const auto faults = (*plan)->faults(prng{1}).faults;
  ASSERT_EQ(faults.size(), 1U);
  EXPECT_EQ(blocked_by(counted_from(2, faults[0], 3), {3, 3}, {}), (host_pairs{{1, 2}, {2, 1}}));
}

TEST(plan_file, each_takes_the_servers_in_turn) {
  const auto faults = fitted("stop = 'each'\nevery = '4s'").value()->faults(prng{1}).faults;
  ASSERT_EQ(faults.size(), 3U);
  EXPECT_EQ(faults[2].target, 2U);
  EXPECT_EQ(faults[2].start, 10 * second);
}

TEST(plan_file, a_stall_hits_the_named_client) {
  const fault stall = fitted("stall = 'c2'\nfor = '7s'").value()->faults(prng{1}).faults.at(0);
  EXPECT_EQ(stall.kind, fault_kind::client_stalled);
  EXPECT_EQ(stall.target, 1U);
  EXPECT_EQ(stall.duration, 7 * second);
}

TEST(plan_file, a_step_has_the_name_of_its_fault) {
  for (const std::string name : {"kill", "stop", "pause", "power-cut", "fail-sync"}) {
    const auto plan = fitted(name + " = 'n1'");
    ASSERT_TRUE(plan.ok()) << plan.status();
    EXPECT_EQ(to_string((*plan)->faults(prng{1}).faults.at(0).kind), name);
  }
}

TEST(plan_file, lines_may_end_in_carriage_returns_but_bytes_must_be_text) {
  const auto plan = parse_plan("# caf\u00e9\r[[step]]\rrandom = 'all'\r", "plan.toml");
  ASSERT_TRUE(plan.ok()) << plan.status();
  EXPECT_EQ(plan->steps.size(), 1U);
  EXPECT_EQ(
      parse_plan("[[step]]\nrandom = 'all' # caf\xe9", "plan.toml").status().message(),
      "plan.toml, line 2, column 21: byte 30 is not valid UTF-8. Save the file as UTF-8");
}

TEST(plan_file, a_random_step_takes_exceptions) {
  const auto plan = parse_plan("[[step]]\nrandom = 'all,-power-cut'", "plan.toml");
  ASSERT_TRUE(plan.ok()) << plan.status();
  EXPECT_TRUE(plan->steps.at(0).kinds.contains(fault_kind::killed));
  EXPECT_FALSE(plan->steps.at(0).kinds.contains(fault_kind::power_loss));
  EXPECT_TRUE(fitted("random = 'all,-power-cut'").ok());
}

TEST(plan_file, a_server_stays_down_until_its_last_outage_ends) {
  const auto plan = fitted("kill = 'n1'\n[[step]]\nkill = 'n1'\nat = '3s'\nfor = '5s'");
  const fault first = plan.value()->faults(prng{1}).faults.at(0);
  EXPECT_EQ(first.start + first.duration, 8 * second);
}

TEST(plan_file, mistakes_are_named_with_their_line) {
  const std::pair<const char*, const char*> cases[] = {
      {"kil = 'n1'", "line 2: a step has no key 'kil'"},
      {"kill = 'boss'", "nobody is called 'boss'"},
      {"kill = 'n1'\nat = 2", "line 3: 'at' takes a duration"},
      {"kill = 'n1'\nstop = 'n2'", "a step has one fault"},
      {"kill = 'n4'", "the number of servers is 3"},
      {"kill = 'c1'", "needs an experiment with processes"},
      {"stall = 'n1'", "this fault is for clients"},
      {"stall = 'c1'", "only the simulator can inject"},
      {"kill = 'n1'\nat = '1m'", "the faults end at"},
      {"partition = ['n1', 'n1']", "cut no link"},
      {"partition = ['n1', 'leader']", "not both"},
      {"isolate = 'c1'", "real clients share one link"}};
  for (const auto& [step, words] : cases) {
    const std::string said = fitted(step, {3, 3, 10 * second, true}).status().ToString();
    EXPECT_NE(said.find(words), std::string::npos) << said;
  }
}

}  // namespace
}  // namespace atomix::sim::plan_file_test
