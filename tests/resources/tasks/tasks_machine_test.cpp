// SPDX-License-Identifier: Apache-2.0
// The time of day in the machine of tasks, and its versions.
#include "resources/tasks/machine.hpp"

#include <limits>

#include "tests/resources/machine_fixture.hpp"

namespace atomix::resources::tasks::machine_test {
namespace {

struct tasks_machine : testing::Test, machine_fixture<machine> {
  static constexpr std::uint64_t client = 1;
  static constexpr std::uint64_t worker = 2;

  std::uint64_t plan(std::uint64_t at_ms, std::uint64_t every_ms, std::uint64_t delay_ms = 0) {
    proto::Plan op;
    op.set_at_ms(at_ms);
    op.set_every_ms(every_ms);
    op.set_delay_ms(delay_ms);
    return ask<proto::Submitted>(client, op).task();
  }
  void finish(std::uint64_t number) {
    proto::Finish op;
    op.set_task(number);
    EXPECT_TRUE(ask<proto::Answer>(worker, op).yes());
  }
  std::size_t assignments() { return take<proto::Assigned>(worker).size(); }

  /// As a client with a clock sends it.
  static proto::Schedule in_a_second() {
    proto::Schedule op;
    op.set_at_ms(5'000);
    op.set_delay_ms(1'000);
    op.set_key("k");
    op.set_reports(true);
    return op;
  }
};

TEST_F(tasks_machine, a_task_waits_for_its_time_of_day_and_not_for_log_time) {
  command(worker, proto::Work{});
  EXPECT_EQ(awaited_time_of_day(), std::nullopt);
  EXPECT_TRUE(ask<proto::Submitted>(client, in_a_second()).is_scheduled());
  EXPECT_EQ(awaited_time_of_day(), 5'000U);
  advance(60'000);
  const std::uint64_t before = state_hash();
  tell_time_of_day(4'999);
  EXPECT_EQ(state_hash(), before) << "a time that it does not await changes nothing";
  EXPECT_EQ(assignments(), 0U);
  tell_time_of_day(5'000);
  EXPECT_EQ(assignments(), 1U);
  EXPECT_EQ(awaited_time_of_day(), std::nullopt);
}

TEST_F(tasks_machine, the_time_of_day_never_goes_back) {
  plan(5'000, 0);
  tell_time_of_day(6'000);
  plan(5'500, 0);
  EXPECT_EQ(awaited_time_of_day(), 0U);
  tell_time_of_day(5'100);
  EXPECT_EQ(look<proto::ScheduledTasks>(client, proto::ListScheduled{}).tasks_size(), 0);
}

TEST_F(tasks_machine, times_that_pass_during_a_try_become_one_run) {
  command(worker, proto::Work{});
  const std::uint64_t number = plan(1'000, 100);
  for (const std::uint64_t ms : {1'000U, 1'100U, 1'750U})
    tell_time_of_day(ms);
  EXPECT_EQ(assignments(), 1U) << "runs do not overlap";
  finish(number);
  EXPECT_EQ(assignments(), 1U);
  finish(number);
  EXPECT_EQ(assignments(), 0U);
  EXPECT_EQ(awaited_time_of_day(), 1'800U);
}

TEST_F(tasks_machine, a_snapshot_has_the_timetable) {
  plan(1'000, 0, 50);
  plan(2'000, 300);
  reload();
  EXPECT_EQ(awaited_time_of_day(), 2'000U) << "the first one has a delay";
  advance(50);
  reload();
  EXPECT_EQ(awaited_time_of_day(), 1'000U);
  tell_time_of_day(2'000);
  reload();
  EXPECT_EQ(awaited_time_of_day(), 2'300U);
}

TEST_F(tasks_machine, the_next_time_does_not_overflow) {
  constexpr std::uint64_t longest = std::numeric_limits<std::uint64_t>::max();
  plan(1'000, longest);
  tell_time_of_day(1'000);
  EXPECT_EQ(awaited_time_of_day(), longest);
}

TEST_F(tasks_machine, a_rewind_moves_only_the_repeating_tasks_that_a_wrong_time_has_moved) {
  command(worker, proto::Work{});
  const std::uint64_t repeating = plan(1'000, 100);
  plan(2'000'000, 100);
  tell_time_of_day(1'000'000);
  finish(repeating);
  proto::Rewind rewind;
  rewind.set_now_ms(1'250);
  EXPECT_EQ(ask<proto::Count>(client, rewind).tasks(), 1U);
  EXPECT_EQ(awaited_time_of_day(), 1'300U);
  EXPECT_EQ(ask<proto::Count>(client, rewind).tasks(), 0U);
  EXPECT_EQ(assignments(), 1U);
  plan(5'000, 0);
  EXPECT_EQ(assignments(), 0U) << "the wrong time is forgotten";
}

TEST_F(tasks_machine, version_1_answers_and_acts_as_a_program_without_version_2) {
  begin_at(1);
  const answer first = command(client, in_a_second());
  proto::Submitted plain;
  plain.set_task(first.index.value());
  EXPECT_EQ(first.result, plain.SerializeAsString());
  EXPECT_EQ(command(3, in_a_second()).result, plain.SerializeAsString()) << "a known key";
  EXPECT_EQ(command(client, proto::Plan{}).code, absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(query(client, proto::ListScheduled{}).code, absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(awaited_time_of_day(), std::nullopt);
  command(worker, proto::Work{});
  advance(1'000);
  EXPECT_EQ(assignments(), 1U);
}

TEST_F(tasks_machine, a_task_of_version_1_keeps_its_delay_and_may_have_begun) {
  begin_at(1);
  proto::Cancel cancel;
  cancel.set_task(ask<proto::Submitted>(client, in_a_second()).task());
  reload(1);
  upgrade_to(2);
  EXPECT_EQ(awaited_time_of_day(), std::nullopt);
  EXPECT_EQ(next_deadline(), later(now(), 1'000));
  command(client, cancel);
  EXPECT_FALSE(take<proto::Ended>(client).at(0).never_began());
  cancel.set_task(ask<proto::Submitted>(client, in_a_second()).task());
  EXPECT_EQ(awaited_time_of_day(), 5'000U);
  command(client, cancel);
  EXPECT_TRUE(take<proto::Ended>(client).at(0).never_began());
  EXPECT_EQ(awaited_time_of_day(), std::nullopt);
}

}  // namespace
}  // namespace atomix::resources::tasks::machine_test
