// SPDX-License-Identifier: Apache-2.0
// Locks as users have them, over a replica in this process.
#include "resources/lock/lock.hpp"

#include <string>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix::lock_handle_test {
namespace {

using namespace std::chrono_literals;
using granted = std::optional<lock_grant>;

struct lock_handle : handle_fixture {
  std::shared_ptr<local_invoker> theirs = replica.connect();
  lock here{mine, "deploy"};
  lock there{yours, "deploy"};
  lock elsewhere{theirs, "deploy"};
};

TEST_F(lock_handle, is_held_by_one_and_handed_on_in_order) {
  const lock_grant first = ok(here.acquire());
  EXPECT_EQ(first.token, replica.index());
  const future<lock_grant> second = there.acquire();
  const future<lock_grant> third = elsewhere.acquire();
  EXPECT_FALSE(second.is_ready());
  EXPECT_EQ(ok(here.state()).holder, mine->id());
  EXPECT_EQ(ok(here.state()).waiting, 2U);
  EXPECT_TRUE(ok(here.release()));
  EXPECT_GT(ok(second).token, first.token);
  EXPECT_FALSE(third.is_ready());
  EXPECT_TRUE(ok(there.release(ok(second))));
  EXPECT_GT(ok(third).token, ok(second).token);
  EXPECT_FALSE(ok(here.release()));
}

TEST_F(lock_handle, leaves_nothing_behind_that_once_waited) {
  ok(here.acquire());
  const std::size_t before = yours->listeners();
  {
    const lock passing{yours, "deploy"};
    const future<lock_grant> request = passing.acquire();
    EXPECT_GT(yours->listeners(), before);
    EXPECT_TRUE(ok(here.release()));
    EXPECT_TRUE(ok(passing.release(ok(request))));
  }
  EXPECT_EQ(yours->listeners(), before);
}

TEST_F(lock_handle, a_token_can_be_checked) {
  const lock_grant first = ok(here.acquire());
  EXPECT_TRUE(ok(there.check(first.token)));
  EXPECT_TRUE(ok(here.release(first)));
  EXPECT_FALSE(ok(there.check(first.token)));
}

// Fencing must hold even against holders of a deleted lock of the same name.
TEST_F(lock_handle, tokens_grow_across_delete_and_create) {
  const lock_grant first = ok(here.acquire());
  EXPECT_TRUE(here.force_destroy().get().ok());
  EXPECT_FALSE(ok(there.check(first.token)));
  EXPECT_GT(ok(there.acquire()).token, first.token);
}

TEST_F(lock_handle, try_acquire_does_not_wait) {
  EXPECT_NE(ok(here.try_acquire()), std::nullopt);
  EXPECT_EQ(ok(there.try_acquire()), std::nullopt);
  EXPECT_TRUE(ok(here.release()));
  EXPECT_NE(ok(there.try_acquire()), std::nullopt);
}

// In the original this future never completed.
TEST_F(lock_handle, try_acquire_with_a_timeout_completes) {
  ok(here.acquire());
  const future<granted> request = there.try_acquire(500ms);
  replica.advance(499);
  EXPECT_FALSE(request.is_ready());
  replica.advance(1);
  EXPECT_EQ(ok(request), std::nullopt);
  const future<granted> in_time = there.try_acquire(500ms);
  replica.advance(499);
  EXPECT_TRUE(ok(here.release()));
  EXPECT_NE(ok(in_time), std::nullopt);
  EXPECT_EQ(elsewhere.try_acquire(-1ms).get().status().code(), absl::StatusCode::kInvalidArgument);
}

TEST_F(lock_handle, is_not_reentrant_for_all_handles_of_a_session) {
  const lock another{mine, "deploy"};
  ok(here.acquire());
  const absl::Status refused = another.acquire().get().status();
  EXPECT_EQ(refused.code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(certainty_of(refused), certainty::not_done);
  EXPECT_TRUE(ok(another.release())) << "sessions hold, not handles";
}

TEST_F(lock_handle, a_wait_can_be_cancelled) {
  ok(here.acquire());
  const future<lock_grant> second = there.acquire();
  const future<lock_grant> third = elsewhere.acquire();
  EXPECT_TRUE(ok(there.cancel()));
  EXPECT_EQ(second.get().status().code(), absl::StatusCode::kCancelled);
  EXPECT_EQ(certainty_of(second.get().status()), certainty::not_done);
  EXPECT_FALSE(ok(there.cancel()));
  EXPECT_TRUE(ok(here.release()));
  EXPECT_TRUE(third.is_ready());
}

// B4 never released it; later versions could hand it to one that was dead already.
TEST_F(lock_handle, a_holder_that_expires_hands_on_to_the_next_that_lives) {
  ok(here.acquire());
  const future<lock_grant> second = there.acquire();
  const future<lock_grant> third = elsewhere.acquire();
  replica.expire(yours);
  EXPECT_EQ(certainty_of(second.get().status()), certainty::unknown);
  EXPECT_FALSE(third.is_ready());
  replica.expire(mine);
  EXPECT_EQ(ok(elsewhere.state()).holder, theirs->id());
  EXPECT_TRUE(third.is_ready());
}

TEST_F(lock_handle, a_closed_session_releases_at_once) {
  ok(here.acquire());
  const future<lock_grant> second = there.acquire();
  const future<lock_grant> third = elsewhere.acquire();
  replica.close(yours);
  EXPECT_EQ(certainty_of(second.get().status()), certainty::unknown);
  replica.close(mine);
  EXPECT_TRUE(third.is_ready());
}

TEST_F(lock_handle, tells_that_the_lock_was_lost_with_the_session) {
  std::vector<lock_grant> lost;
  const listening ears = here.on_lost([&](lock_grant grant) { lost.push_back(grant); });
  const lock_grant first = ok(here.acquire());
  replica.expire(mine);
  EXPECT_EQ(lost, (std::vector<lock_grant>{first}));
  replica.reopen(mine);
  EXPECT_GT(ok(here.acquire()).token, first.token) << "the handle goes on with the new session";
  EXPECT_EQ(lost.size(), 1U);
}

TEST_F(lock_handle, a_lock_that_is_not_held_is_not_lost) {
  int lost = 0;
  const listening ears = here.on_lost([&](lock_grant) { ++lost; });
  const lock copy = here;
  ok(copy.acquire());
  EXPECT_TRUE(ok(copy.release()));
  ok(there.acquire());
  const future<lock_grant> waiting = here.acquire();
  replica.expire(mine);
  EXPECT_TRUE(waiting.is_ready());
  EXPECT_EQ(lost, 0);
}

TEST_F(lock_handle, a_new_listener_gets_the_unreported_losses) {
  std::vector<lock_grant> lost;
  const auto note = [&](lock_grant grant) {
    lost.push_back(grant);
  };
  const lock_grant first = ok(here.acquire());
  replica.expire(mine);
  replica.reopen(mine);
  static_cast<void>(here.on_lost(note));
  EXPECT_EQ(lost, (std::vector<lock_grant>{first}));
  static_cast<void>(here.on_lost(note));
  EXPECT_EQ(lost.size(), 1U) << "once is enough";
  ok(here.acquire());
  EXPECT_TRUE(elsewhere.force_destroy().get().ok());
  ok(here.acquire());
  static_cast<void>(here.on_lost(note));
  EXPECT_EQ(lost.size(), 1U) << "what is held now was not lost";
}

// In the original the other instances of a deleted lock waited for ever.
TEST_F(lock_handle, waits_end_when_the_lock_is_deleted) {
  ok(here.acquire());
  const future<lock_grant> second = there.acquire();
  const future<granted> third = elsewhere.try_acquire(500ms);
  EXPECT_TRUE(here.force_destroy().get().ok());
  for (const absl::Status& status : {second.get().status(), third.get().status()}) {
    EXPECT_EQ(status.code(), absl::StatusCode::kAborted);
    EXPECT_EQ(certainty_of(status), certainty::not_done);
  }
  const lock_grant again = ok(there.acquire());
  EXPECT_EQ(again.token, replica.index());
}

TEST_F(lock_handle, tells_that_the_lock_was_lost_with_its_deletion) {
  std::vector<lock_grant> lost;
  const auto note = [&](lock_grant grant) {
    lost.push_back(grant);
  };
  const listening ears = here.on_lost(note);
  const listening others = lock{mine, "deploy"}.on_lost(note);
  const lock_grant first = ok(here.acquire());
  const future<lock_grant> second = there.acquire();
  EXPECT_TRUE(elsewhere.force_destroy().get().ok());
  EXPECT_EQ(lost, (std::vector<lock_grant>{first}));
  ok(there.acquire());
  replica.expire(mine);
  EXPECT_EQ(lost.size(), 1U) << "once is enough";
}

TEST_F(lock_handle, a_release_through_another_handle_is_no_loss) {
  int lost = 0;
  const listening ears = here.on_lost([&](lock_grant) { ++lost; });
  const lock another{mine, "deploy"};
  const lock_grant first = ok(here.acquire());
  EXPECT_TRUE(ok(another.release(first)));
  ok(here.acquire());
  EXPECT_TRUE(ok(another.release()));
  replica.expire(mine);
  EXPECT_EQ(lost, 0);
}

TEST_F(lock_handle, a_forgotten_listener_hears_nothing) {
  int lost = 0;
  static_cast<void>(here.on_lost([&](lock_grant) { ++lost; }));
  ok(here.acquire());
  replica.expire(mine);
  EXPECT_EQ(lost, 0);
  static_cast<void>(there.on_lost([&](lock_grant) { ++lost; }));
  ok(there.acquire());
  EXPECT_TRUE(elsewhere.force_destroy().get().ok());
  EXPECT_EQ(lost, 0);
}

TEST_F(lock_handle, a_wait_goes_on_without_its_handle) {
  ok(here.acquire());
  const future<lock_grant> second = lock{yours, "deploy"}.acquire();
  EXPECT_FALSE(second.is_ready());
  EXPECT_TRUE(ok(here.release()));
  EXPECT_EQ(ok(second).token, replica.index());
}

TEST_F(lock_handle, may_be_asked_again_from_its_own_completion) {
  ok(here.acquire());
  std::vector<std::string> log;
  there.acquire().then([&](const absl::StatusOr<lock_grant>& grant) {
    log.push_back("granted " + std::string(grant.ok() ? "yes" : "no"));
    there.release().then([&](const absl::StatusOr<bool>& released) {
      log.push_back("released " + std::string(released.value_or(false) ? "yes" : "no"));
    });
  });
  EXPECT_TRUE(ok(here.release()));
  EXPECT_EQ(log, (std::vector<std::string>{"granted yes", "released yes"}));
  EXPECT_TRUE(ok(here.state()).holder.is_none());
}

}  // namespace
}  // namespace atomix::lock_handle_test
