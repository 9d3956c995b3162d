// SPDX-License-Identifier: Apache-2.0
#include "resources/semaphore/semaphore.hpp"

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

using namespace std::chrono_literals;

struct semaphore_handle : handle_fixture {
  semaphore here{mine, "name"};
  semaphore there{yours, "name"};
};

TEST_F(semaphore_handle, a_large_request_holds_back_smaller_ones_until_it_gives_up) {
  ok(here.set_permits(3));
  const fenced_grant first = here.acquire(2).get().value();
  const auto large = there.try_acquire(100ms, 2);
  const auto small = there.acquire();
  EXPECT_FALSE(small.is_ready());
  replica.advance(200);
  EXPECT_FALSE(ok(large).has_value());
  EXPECT_GT(small.get().value().token(), first.token());
}

TEST_F(semaphore_handle, permits_end_with_their_session) {
  const fenced_grant held = there.acquire().get().value();
  bool is_lost = false;
  held.on_lost([&] { is_lost = true; });
  const auto next = here.acquire();
  replica.expire(yours);
  EXPECT_TRUE(is_lost);
  EXPECT_FALSE(ok(here.check(held.token())));
  EXPECT_TRUE(next.get().value().is_held());
}

TEST_F(semaphore_handle, calls_that_are_dropped_or_cancelled_hold_nothing) {
  static_cast<void>(there.acquire());
  const fenced_grant held = ok(here.try_acquire()).value();
  static_cast<void>(there.acquire());
  const auto cancelled = there.acquire();
  cancelled.cancel();
  EXPECT_TRUE(absl::IsCancelled(cancelled.get().status()));
  EXPECT_TRUE(ok(held.release()));
  EXPECT_FALSE(ok(held.release()));
  EXPECT_EQ(ok(here.state()).held, 0U);
}

TEST_F(semaphore_handle, a_request_that_can_never_fit_fails) {
  EXPECT_TRUE(absl::IsFailedPrecondition(here.acquire(2).get().status()));
  ok(here.set_permits(0));
  const auto waits = here.acquire(2);
  EXPECT_FALSE(waits.is_ready());
  ok(here.set_permits(1));
  EXPECT_TRUE(absl::IsFailedPrecondition(waits.get().status()));
}

TEST_F(semaphore_handle, a_deletion_reaches_holders_and_waiters_and_tokens_go_on) {
  const fenced_grant held = here.acquire().get().value();
  const auto waits = there.acquire();
  ok(there.destroy());
  EXPECT_FALSE(held.is_held());
  EXPECT_TRUE(absl::IsAborted(waits.get().status()));
  EXPECT_GT(there.acquire().get().value().token(), held.token());
}

}  // namespace
}  // namespace atomix
