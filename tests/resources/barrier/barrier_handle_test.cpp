// SPDX-License-Identifier: Apache-2.0
#include "resources/barrier/barrier.hpp"
#include "resources/counter/counter.hpp"

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

using namespace std::chrono_literals;

struct barrier_handle : handle_fixture {
  /// Only then does a call for another type fail.
  bool exists() { return absl::IsFailedPrecondition(counter{mine, "name"}.get().get().status()); }

  barrier here{mine, "name"};
  barrier there{yours, "name"};
};

TEST_F(barrier_handle, the_latch_opens_at_zero_and_stays_open) {
  ok(here.set_count(2));
  const auto waits = there.wait();
  EXPECT_EQ(ok(here.count_down()), 1U);
  EXPECT_FALSE(waits.is_ready());
  EXPECT_EQ(ok(here.count_down()), 0U);
  ok(waits);
  EXPECT_EQ(ok(here.count_down()), 0U);
  EXPECT_TRUE(ok(there.try_wait(0ms)));
}

TEST_F(barrier_handle, parties_that_die_or_give_up_are_counted_out) {
  const auto dies = there.meet(3);
  const auto impatient = here.try_meet(3, 100ms);
  replica.expire(yours);
  EXPECT_FALSE(ok(impatient).has_value());
  const auto first = here.meet(3);
  const auto second = here.meet(3);
  EXPECT_FALSE(second.is_ready());
  const index_t meeting = ok(here.meet(3));
  EXPECT_EQ(ok(first), meeting);
  EXPECT_EQ(ok(second), meeting);
  EXPECT_GT(ok(here.meet(1)), meeting);
}

TEST_F(barrier_handle, parties_must_agree_on_their_number) {
  const auto first = here.meet(3);
  EXPECT_TRUE(absl::IsFailedPrecondition(there.meet(2).get().status()));
  EXPECT_EQ(ok(there.state()).arrived, 1U);
}

TEST_F(barrier_handle, only_the_first_try_sets_the_count_even_after_the_latch_has_opened) {
  const auto waits = there.wait();
  EXPECT_TRUE(ok(here.try_set_count(2)));
  EXPECT_EQ(ok(here.count_down()), 1U);
  EXPECT_FALSE(ok(there.try_set_count(2)));
  EXPECT_EQ(ok(there.count_down()), 0U);
  ok(waits);
  EXPECT_FALSE(ok(there.try_set_count(2)));
  ok(there.wait());
  ok(here.destroy());
  EXPECT_TRUE(ok(there.try_set_count(2)));
}

TEST_F(barrier_handle, a_try_changes_no_count_that_was_set_or_lowered) {
  ok(here.set_count(1));
  EXPECT_FALSE(ok(there.try_set_count(2)));
  ok(here.destroy());
  EXPECT_EQ(ok(here.count_down()), 0U);
  EXPECT_FALSE(ok(there.try_set_count(2)));
  EXPECT_EQ(ok(there.state()).count, 0U);
}

TEST_F(barrier_handle, a_temporary_one_is_removed_however_the_last_call_ends) {
  const auto first = there.temporary().meet(2);
  EXPECT_TRUE(exists());
  const index_t meeting = ok(here.meet(2));
  EXPECT_EQ(ok(first), meeting);
  EXPECT_FALSE(exists());
  const auto impatient = here.temporary().try_wait(100ms);
  replica.advance(100);
  EXPECT_FALSE(ok(impatient));
  EXPECT_FALSE(exists());
  const auto dies = there.temporary().try_meet(2, 1h);
  replica.expire(yours);
  EXPECT_FALSE(exists());
  EXPECT_GT(ok(here.meet(1)), meeting);
  EXPECT_TRUE(exists()) << "the new one is not temporary";
}

TEST_F(barrier_handle, an_open_latch_is_never_removed_so_a_late_call_passes) {
  const auto early = there.temporary().wait();
  EXPECT_EQ(ok(here.temporary().count_down()), 0U);
  ok(early);
  EXPECT_FALSE(ok(here.prune()));
  ok(there.temporary().wait());
}

TEST_F(barrier_handle, is_pruned_only_while_no_call_waits) {
  const auto first = here.meet(2);
  EXPECT_FALSE(ok(there.prune()));
  ok(there.meet(2));
  EXPECT_TRUE(exists());
  EXPECT_TRUE(ok(there.prune()));
  EXPECT_FALSE(exists());
}

}  // namespace
}  // namespace atomix
