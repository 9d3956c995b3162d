// SPDX-License-Identifier: Apache-2.0
// What version 1 of the semaphore adds, and what it makes of the states of version 0.
#include "resources/semaphore/machine.hpp"

#include "tests/resources/machine_fixture.hpp"

namespace atomix::resources::semaphore {
namespace {

struct semaphore_machine : testing::Test {
  void set(std::uint64_t permits) {
    proto::SetPermits op;
    op.set_permits(permits);
    EXPECT_TRUE(run.command(1, op).ok());
  }
  auto acquire_one_of(std::uint64_t total) {
    proto::AcquireOfTotal op;
    op.set_permits(1);
    op.set_total(total);
    return run.command(1, op);
  }
  bool prune() { return run.ask<waiting::proto::Answer>(1, proto::Prune{}).yes(); }
  std::uint64_t total() { return run.look<proto::State>(1, proto::GetState{}).permits(); }

  machine_fixture<machine> run;
};

TEST_F(semaphore_machine, version_0_refuses_the_new_commands_and_ignores_the_new_field) {
  run.begin_at(0);
  proto::Acquire op;
  op.set_permits(1);
  op.set_temporary(true);
  EXPECT_NE(run.ask<waiting::proto::Asked>(1, op).token(), 0U);
  run.close(1);
  EXPECT_FALSE(run.is_obsolete());
  EXPECT_EQ(acquire_one_of(2).code, absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(run.command(1, proto::Prune{}).code, absl::StatusCode::kInvalidArgument);
  run.upgrade_to(1);
  EXPECT_FALSE(run.is_obsolete());
  EXPECT_TRUE(prune());
}

TEST_F(semaphore_machine, version_0_has_the_state_of_earlier_programs) {
  EXPECT_EQ(shape_of<machine>(0), shape_of<permit_pool>(0));
}

TEST_F(semaphore_machine, a_total_of_version_0_stays) {
  run.begin_at(0);
  set(3);
  run.reload(0);
  run.upgrade_to(1);
  EXPECT_FALSE(prune());
  EXPECT_EQ(acquire_one_of(2).code, absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(total(), 3U);
}

TEST_F(semaphore_machine, a_snapshot_remembers_a_total_that_came_with_a_request) {
  EXPECT_TRUE(acquire_one_of(3).ok());
  run.reload();
  EXPECT_EQ(total(), 3U);
  EXPECT_FALSE(run.is_obsolete());
  run.close(1);
  EXPECT_TRUE(run.is_obsolete());
}

TEST_F(semaphore_machine, setting_the_total_of_a_temporary_one_keeps_it) {
  EXPECT_TRUE(acquire_one_of(3).ok());
  set(3);
  run.reload();
  run.close(1);
  EXPECT_FALSE(run.is_obsolete());
}

}  // namespace
}  // namespace atomix::resources::semaphore
