// SPDX-License-Identifier: Apache-2.0
#include "resources/counter/counter.hpp"
#include "resources/semaphore/semaphore.hpp"

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

using namespace std::chrono_literals;

struct semaphore_handle : handle_fixture {
  /// Only then does a call for another type fail.
  bool exists() { return absl::IsFailedPrecondition(counter{mine, "name"}.get().get().status()); }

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
  ok(there.force_destroy());
  EXPECT_FALSE(held.is_held());
  EXPECT_TRUE(absl::IsAborted(waits.get().status()));
  EXPECT_GT(there.acquire().get().value().token(), held.token());
}

TEST_F(semaphore_handle, a_temporary_one_is_removed_when_it_is_free) {
  const fenced_grant first = here.temporary().acquire().get().value();
  const auto next = there.acquire();
  EXPECT_TRUE(ok(first.release()));
  EXPECT_TRUE(next.get().value().is_held());
  EXPECT_TRUE(exists());
  replica.expire(yours);
  EXPECT_FALSE(exists());
}

TEST_F(semaphore_handle, a_total_that_was_set_is_never_removed) {
  for (const std::uint64_t total : {3U, 1U}) {
    ok(here.temporary().set_permits(total));
    EXPECT_TRUE(ok(here.temporary(total).acquire().get().value().release()));
    EXPECT_FALSE(ok(there.prune()));
    EXPECT_TRUE(absl::IsFailedPrecondition(there.temporary(2).acquire().get().status()));
    EXPECT_EQ(ok(there.state()).permits, total);
  }
}

TEST_F(semaphore_handle, temporary_handles_bring_their_total_each_time) {
  for (int round = 0; round < 2; ++round) {
    const fenced_grant two = here.temporary(3).acquire(2).get().value();
    const fenced_grant one = ok(there.temporary(3).try_acquire()).value();
    EXPECT_FALSE(ok(there.temporary(3).try_acquire()).has_value());
    EXPECT_TRUE(absl::IsFailedPrecondition(there.temporary(4).acquire().get().status()));
    EXPECT_TRUE(ok(two.release()));
    EXPECT_TRUE(ok(one.release()));
    EXPECT_FALSE(exists());
  }
}

TEST_F(semaphore_handle, a_refused_temporary_request_leaves_nothing) {
  EXPECT_TRUE(absl::IsInvalidArgument(here.temporary(0).acquire().get().status()));
  EXPECT_TRUE(absl::IsInvalidArgument(here.temporary(1'000'000'001).acquire().get().status()));
  EXPECT_FALSE(exists());
  EXPECT_TRUE(absl::IsFailedPrecondition(here.temporary(2).acquire(3).get().status()));
  EXPECT_FALSE(exists());
}

TEST_F(semaphore_handle, is_pruned_only_while_it_is_free) {
  const fenced_grant held = here.acquire().get().value();
  EXPECT_FALSE(ok(there.prune()));
  EXPECT_TRUE(ok(held.release()));
  EXPECT_TRUE(exists());
  EXPECT_TRUE(ok(there.prune()));
  EXPECT_FALSE(exists());
}

}  // namespace
}  // namespace atomix
