// SPDX-License-Identifier: Apache-2.0
// How much room a member reports, and what the leader accepts by these reports.
#include "actors/gateway/space_budget.hpp"
#include "actors/rules/space_rules.hpp"
#include "actors/snapshots/space_watch.hpp"

#include <gtest/gtest.h>

namespace atomix::actors {
namespace {

using room_verdict = space_budget::verdict;

TEST(space_budget, a_command_waits_only_while_snapshots_could_make_room_for_it) {
  space_budget budget;
  budget.use_voters({node_id{1}});
  for (int snapshots = 0; snapshots < 4; ++snapshots) {
    budget.note_disk(node_id{1}, {0, true}, 0, 0);
    EXPECT_EQ(budget.judge(9'000), room_verdict::must_wait);
    budget.note_disk(node_id{1}, {2'000, true}, 0, 0);
  }
  budget.note_disk(node_id{1}, {0, true}, 0, 0);
  EXPECT_EQ(budget.judge(9'000), room_verdict::disks_are_full);
  EXPECT_EQ(budget.judge(1'000), room_verdict::must_wait);
}

TEST(space_watch, commands_wait_for_only_two_snapshots_that_make_no_room) {
  space_watch watch;
  space_watch::situation now{.facts = {}, .can_snapshot = true};
  now.facts = {
      .free_bytes = 1'000, .margin_bytes = 400, .snapshot_bytes = 1'000, .grown_bytes = 100};
  const auto waits_for_next_snapshot = [&] {
    const space_watch::decision next = watch.decide(now, {});
    EXPECT_TRUE(next.takes_snapshot);
    watch.on_snapshot(true, {});
    return next.on_disk.may_grow;
  };
  EXPECT_TRUE(waits_for_next_snapshot());
  EXPECT_TRUE(waits_for_next_snapshot());
  EXPECT_FALSE(waits_for_next_snapshot());
  now.facts.free_bytes = 4'000;
  now.facts.grown_bytes = 1'000;
  EXPECT_TRUE(waits_for_next_snapshot()) << "there has been room meanwhile";
}

TEST(space_rules, the_disk_must_hold_the_log_and_the_next_snapshot) {
  const space_verdict found = judge_space(
      {.free_bytes = 1'000, .margin_bytes = 100, .snapshot_bytes = 280, .grown_bytes = 200});
  EXPECT_EQ(found.on_disk.bytes, 180U) << "an eighth of the snapshot stays free";
  EXPECT_TRUE(found.is_disk_short);
  EXPECT_TRUE(found.needs_snapshot);
  EXPECT_EQ(found.in_quota.bytes, data_room::unlimited);
}

space_facts disk_with(std::uint64_t free_bytes, std::uint64_t reserved_bytes) {
  return {
      .free_bytes = free_bytes,
      .margin_bytes = 10,
      .snapshot_bytes = 300,
      .reserve_bytes = 100,
      .reserved_bytes = reserved_bytes};
}

TEST(space_rules, data_never_takes_the_room_of_the_reserve) {
  EXPECT_EQ(judge_space(disk_with(350, 100)).on_disk.bytes, 20U);
  EXPECT_EQ(judge_space(disk_with(450, 0)).on_disk.bytes, 20U);
}

TEST(space_rules, the_reserve_goes_when_a_snapshot_or_the_log_needs_it) {
  EXPECT_EQ(judge_reserve(disk_with(310, 100), true), reserve_step::none);
  EXPECT_EQ(judge_reserve(disk_with(309, 100), true), reserve_step::release);
  EXPECT_EQ(judge_reserve(disk_with(199, 100), true), reserve_step::none) << "it would not fit";
  EXPECT_EQ(judge_reserve(disk_with(9, 100), false), reserve_step::release);
}

TEST(space_rules, the_reserve_exists_between_snapshots_whenever_there_is_room) {
  for (std::uint64_t room = 121; room < 1'000; ++room) {
    EXPECT_EQ(judge_reserve(disk_with(room, 0), false), reserve_step::create) << room;
    EXPECT_NE(judge_reserve(disk_with(room, 0), true), reserve_step::create) << room;
    EXPECT_EQ(judge_reserve(disk_with(room - 100, 100), false), reserve_step::none) << room;
  }
}

TEST(space_rules, a_state_just_below_its_quota_can_be_overwritten) {
  EXPECT_EQ(judge_space({.quota_bytes = 1'600, .snapshot_bytes = 1'600}).in_quota.bytes, 100U);
  EXPECT_EQ(judge_space({.quota_bytes = 1'600, .snapshot_bytes = 1'601}).in_quota.bytes, 0U);
}

TEST(space_rules, many_resources_count_against_the_quota_but_not_against_the_disk) {
  const auto with = [](std::uint64_t resources) {
    return judge_space({.quota_bytes = 16'000, .snapshot_bytes = 1'000, .resources = resources});
  };
  EXPECT_EQ(with(1'024).in_quota.bytes, 16'000U);
  EXPECT_EQ(with(1'034).in_quota.bytes, 16'000U - 10'240U);
  EXPECT_EQ(with(1'039).in_quota.bytes, 0U);
  EXPECT_EQ(with(1'039).on_disk.bytes, with(0).on_disk.bytes);
}

TEST(space_budgets, go_by_a_majority_of_the_members_that_report) {
  space_budget budget;
  budget.use_voters({node_id{1}, node_id{2}, node_id{3}});
  budget.note_disk(node_id{1}, {0}, 0, 0);
  budget.note_disk(node_id{2}, {100}, 0, 0);
  budget.note_disk(node_id{3}, {900}, 0, 0);
  EXPECT_EQ(budget.judge(100), room_verdict::fits);
  EXPECT_EQ(budget.judge(101), room_verdict::disks_are_full);
  budget.spend(60);
  EXPECT_EQ(budget.judge(60), room_verdict::must_wait) << "until the next report";
  budget.note_disk(node_id{1}, {0}, 0, 6'000);
  EXPECT_EQ(budget.judge(1), room_verdict::disks_are_full) << "the others are silent";
}

TEST(space_budgets, ignore_the_room_of_a_member_that_takes_no_entries) {
  space_budget budget;
  budget.use_voters({node_id{1}, node_id{2}, node_id{3}});
  budget.note_disk(node_id{1}, {900}, 0, 0);
  budget.note_disk(node_id{2}, {100}, 0, 0);
  budget.note_absent({node_id{3}});
  budget.note_disk(node_id{3}, {900}, 0, 0);
  EXPECT_EQ(budget.judge(101), room_verdict::disks_are_full);
  budget.note_absent({});
  budget.note_disk(node_id{3}, {900}, 0, 0);
  EXPECT_EQ(budget.judge(900), room_verdict::fits);
}

TEST(space_budgets, count_what_was_applied_between_a_measurement_and_its_report) {
  space_budget budget;
  budget.spend(60);
  budget.note_applied(60);
  budget.note_quota({.room = {100}, .quota_bytes = 1'000, .bytes_applied = 0}, 0);
  EXPECT_EQ(budget.judge(40), room_verdict::fits);
  EXPECT_EQ(budget.judge(41), room_verdict::must_wait);
  EXPECT_EQ(budget.quota_in_force(), 1'000U);
}

TEST(space_budgets, count_what_an_earlier_leader_has_proposed) {
  space_budget budget;
  budget.note_applied(60);
  budget.note_quota({.room = {100}, .quota_bytes = 1'000, .bytes_applied = 0}, 0);
  EXPECT_EQ(budget.judge(40), room_verdict::fits);
  EXPECT_EQ(budget.judge(41), room_verdict::must_wait);
}

}  // namespace
}  // namespace atomix::actors
