// SPDX-License-Identifier: Apache-2.0
#include "resources/barrier/barrier.hpp"

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

using namespace std::chrono_literals;

struct barrier_handle : handle_fixture {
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

}  // namespace
}  // namespace atomix
