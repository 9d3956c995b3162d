// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_plan.hpp"

#include "sim/run/scenario/scenario.hpp"
#include "sim/service/scenario/drawn_scenario.hpp"
#include "sim/world/plans/added_faults.hpp"
#include "sim/world/plans/fault_list.hpp"
#include "sim/world/plans/node_fault_plan.hpp"
#include "sim/world/plans/partition_shapes.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>

namespace atomix::sim {
namespace {

plan_limits all_kinds() {
  const auto& all = all_fault_kinds();
  return {30 * second, 5, 3, {all.begin(), all.end()}};
}

TEST(fault_plan, is_a_function_of_its_seed) {
  const std::vector<fault> one = draw_fault_plan(prng{7}, all_kinds()).faults;
  EXPECT_TRUE(one == draw_fault_plan(prng{7}, all_kinds()).faults);
  EXPECT_FALSE(one == draw_fault_plan(prng{8}, all_kinds()).faults);
}

TEST(fault_plan, every_kind_comes_up_within_two_hundred_seeds) {
  std::map<fault_kind, int> seen;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    for (const fault& f : draw_fault_plan(prng{seed}, all_kinds()).faults)
      ++seen[f.kind];
  }
  // Damaged files are drawn with the scenario, because the cluster must be set to repair them.
  // So are the kinds that are added to a finished plan.
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    const scenario drawn = draw_scenario({seed, 5 * second, 3, 1, all_kinds().kinds, false});
    for (const fault& f : drawn.faults.faults)
      if (damages_file(f.kind) || needs_naming(f.kind)) ++seen[f.kind];
  }
  for (const fault_kind kind : all_fault_kinds())
    EXPECT_GT(seen[kind], 20) << to_string(kind);
}

TEST(fault_plan, read_errors_often_meet_the_start_of_a_majority) {
  plan_limits limits = all_kinds();
  limits.kinds = {fault_kind::read_error, fault_kind::killed, fault_kind::power_loss};
  int met = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const std::vector<fault> drawn = draw_added_faults(prng{seed}, limits);
    if (drawn.size() < 2) continue;
    EXPECT_EQ(drawn[1].group, drawn[0].group);
    EXPECT_LT(drawn[1].start + drawn[1].duration, drawn[0].start + drawn[0].duration);
    if (!spares_majority(drawn[1], limits.replicas)) ++met;
  }
  EXPECT_GT(met, 25);
}

TEST(fault_plan, nodes_of_users_get_added_faults_only_by_name) {
  const std::vector<user_node> nodes{{"a1", "a"}, {"a2", "a"}};
  const auto has_added = [&nodes](const plan_limits& limits) {
    fault_plan plan;
    for (std::uint64_t seed = 0; seed < 50; ++seed)
      fault_pools{{0, 0, nodes}, false}.add_faults(prng{seed}, limits, plan);
    return std::ranges::any_of(plan.faults, needs_naming, &fault::kind);
  };
  plan_limits limits = all_kinds();
  EXPECT_FALSE(has_added(limits));
  limits.kinds = {fault_kind::firewall};
  EXPECT_TRUE(has_added(limits));
}

TEST(fault_plan, no_fault_lasts_beyond_its_time_or_is_of_another_kind) {
  plan_limits limits = all_kinds();
  limits.kinds = {fault_kind::killed, fault_kind::halves};
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    sim_time before = 0;
    for (const fault& f : draw_fault_plan(prng{seed}, limits).faults) {
      EXPECT_LE(before, f.start);
      EXPECT_LE(f.start + f.duration, limits.duration);
      EXPECT_TRUE(limits.kinds.contains(f.kind));
      before = f.start;
    }
  }
}

TEST(fault_plan, permanent_faults_spare_a_majority_and_its_links) {
  std::map<fault_kind, int> seen;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    plan_limits limits = all_kinds();
    limits.replicas = 3 + seed % 5;
    const auto f = draw_lasting_fault(prng{seed}, limits, 10 * second);
    ASSERT_TRUE(f);
    EXPECT_TRUE(spares_majority(*f, limits.replicas)) << seed;
    EXPECT_EQ(f->start + f->duration, limits.duration);
    ++seen[f->kind];
    for (const auto& [from, to] : blocked_by(*f, {limits.replicas, limits.clients}, {})) {
      EXPECT_TRUE((((f->group >> from) | (f->group >> to)) & 1U) != 0) << "among the others";
      EXPECT_TRUE(from < limits.replicas && to < limits.replicas) << "a client's";
    }
  }
  EXPECT_EQ(seen.size(), 4U);
}

TEST(fault_plan, nothing_lasts_where_there_is_no_minority) {
  plan_limits limits = all_kinds();
  limits.replicas = 2;
  EXPECT_FALSE(draw_lasting_fault(prng{1}, limits, 0));
  limits.replicas = 5;
  limits.kinds = {fault_kind::blackout};
  EXPECT_FALSE(draw_lasting_fault(prng{1}, limits, 0));
  EXPECT_FALSE(spares_majority({.kind = fault_kind::killed, .group = 0b111}, 5));
  EXPECT_TRUE(spares_majority({.kind = fault_kind::killed, .group = 0b101}, 5));
}

TEST(fault_plan, a_list_takes_exceptions) {
  using enum fault_kind;
  const std::set<fault_kind> most = parse_fault_kinds("all, -clock-jump,-power-cut").value();
  EXPECT_EQ(most.size(), all_fault_kinds().size() - 2);
  EXPECT_FALSE(most.contains(clock_jump) || most.contains(power_loss));
  EXPECT_EQ(
      parse_fault_kinds("kill,power-cut,process-power-cut").value(),
      (std::set{killed, power_loss, process_power_loss}));
  EXPECT_FALSE(parse_fault_kinds("-kill").ok());
  EXPECT_TRUE(parse_fault_list("all,-kill", {}).value().empty()) << "no kind may apply";
}

TEST(fault_plan, an_unknown_name_is_refused_with_the_known_ones) {
  EXPECT_EQ(parse_fault_kinds("all")->size(), all_fault_kinds().size());
  EXPECT_TRUE(parse_fault_kinds("none")->empty());
  EXPECT_EQ(
      *parse_fault_kinds("kill,slow-disk"),
      (std::set<fault_kind>{fault_kind::killed, fault_kind::slow_disk}));
  const auto refused = parse_fault_kinds("kill,earthquake");
  ASSERT_FALSE(refused.ok());
  EXPECT_NE(refused.status().message().find("earthquake"), std::string::npos);
  EXPECT_NE(refused.status().message().find("power-cut"), std::string::npos);
}

}  // namespace
}  // namespace atomix::sim
