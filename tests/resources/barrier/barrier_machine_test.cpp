// SPDX-License-Identifier: Apache-2.0
// What version 1 of the barrier adds, and what it makes of the states of version 0.
#include "resources/barrier/machine.hpp"

#include "tests/resources/machine_fixture.hpp"

namespace atomix::resources::barrier {
namespace {

struct barrier_machine : testing::Test {
  void set(std::uint64_t count) {
    proto::SetCount op;
    op.set_count(count);
    EXPECT_TRUE(run.command(1, op).ok());
  }
  auto try_set(std::uint64_t count) {
    proto::TrySetCount op;
    op.set_count(count);
    return run.command(1, op);
  }
  void meet_alone_temporarily() {
    proto::Meet op;
    op.set_parties(1);
    op.set_temporary(true);
    EXPECT_TRUE(run.command(1, op).ok());
  }
  bool prune() { return run.ask<waiting::proto::Answer>(1, proto::Prune{}).yes(); }
  std::uint64_t count() { return run.look<proto::State>(1, proto::GetState{}).count(); }

  machine_fixture<machine> run;
};

TEST_F(barrier_machine, version_0_refuses_the_new_commands_and_ignores_the_new_field) {
  run.begin_at(0);
  meet_alone_temporarily();
  EXPECT_FALSE(run.is_obsolete());
  EXPECT_EQ(try_set(2).code, absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(run.command(1, proto::Prune{}).code, absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(count(), 1U);
}

TEST_F(barrier_machine, version_0_has_the_state_of_earlier_programs) {
  using earlier = std::tuple<std::uint64_t, request_line, request_line>;
  EXPECT_EQ(shape_of<machine>(0), shape_of<earlier>(0));
}

TEST_F(barrier_machine, a_latch_of_version_0_is_neither_set_again_nor_removed) {
  run.begin_at(0);
  set(0);
  run.reload(0);
  run.upgrade_to(1);
  EXPECT_FALSE(try_set(2).as<waiting::proto::Answer>().yes());
  EXPECT_FALSE(prune());
  EXPECT_EQ(count(), 0U);
}

TEST_F(barrier_machine, the_count_1_of_version_0_may_be_in_use_so_a_try_fails) {
  run.begin_at(0);
  set(2);
  EXPECT_TRUE(run.command(1, proto::CountDown{}).ok());
  run.upgrade_to(1);
  EXPECT_EQ(try_set(2).code, absl::StatusCode::kFailedPrecondition);
  EXPECT_FALSE(prune());
  EXPECT_EQ(count(), 1U);
  set(2);
  EXPECT_FALSE(try_set(3).as<waiting::proto::Answer>().yes());
}

TEST_F(barrier_machine, a_snapshot_remembers_that_the_count_was_set_to_1) {
  EXPECT_TRUE(try_set(1).as<waiting::proto::Answer>().yes());
  run.reload();
  EXPECT_FALSE(try_set(2).as<waiting::proto::Answer>().yes());
  meet_alone_temporarily();
  EXPECT_FALSE(run.is_obsolete());
}

TEST_F(barrier_machine, a_snapshot_remembers_that_it_is_temporary) {
  proto::Wait op;
  op.set_temporary(true);
  EXPECT_TRUE(run.command(1, op).ok());
  run.reload();
  EXPECT_FALSE(run.is_obsolete());
  run.close(1);
  EXPECT_TRUE(run.is_obsolete());
}

}  // namespace
}  // namespace atomix::resources::barrier
