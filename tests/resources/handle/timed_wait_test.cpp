// SPDX-License-Identifier: Apache-2.0
// Waits with a timeout end during an outage, and keep nothing that comes too late.
#include "resources/barrier/barrier.hpp"
#include "resources/handle/forwarding_invoker.hpp"
#include "resources/lock/lock.hpp"
#include "resources/queue/queue.hpp"
#include "resources/semaphore/semaphore.hpp"
#include "resources/shared_lock/shared_lock.hpp"

#include <functional>
#include <utility>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix::timed_wait_test {
namespace {

using namespace std::chrono_literals;

/// A session whose commands reach the cluster only after `reconnect`. Its timers go on.
class cut_off_session final : public resources::forwarding_invoker {
 public:
  using forwarding_invoker::forwarding_invoker;

  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    if (!is_cut_off_)
      return inner()->withdrawable_command(resource, std::move(operation), std::move(done), how);
    held_.emplace_back([=, this] { inner()->command(resource, operation, done); });
  }
  void reconnect() {
    is_cut_off_ = false;
    for (const auto& send : std::exchange(held_, {}))
      send();
  }

 private:
  bool is_cut_off_ = true;
  std::vector<std::function<void()>> held_;
};

struct wait_with_timeout : handle_fixture {
  /// Requires: `call` has a timeout of 10 s.
  template <class T>
  void expect_given_up(const future<T>& call) {
    replica.advance(11'999);
    EXPECT_FALSE(call.is_ready());
    replica.advance(1);
    ASSERT_TRUE(call.is_ready());
    EXPECT_TRUE(absl::IsDeadlineExceeded(call.get().status())) << call.get().status();
    EXPECT_EQ(certainty_of(call.get().status()), certainty::unknown);
  }

  std::shared_ptr<cut_off_session> cut = std::make_shared<cut_off_session>(mine);
};

TEST_F(wait_with_timeout, a_late_lock_is_released) {
  const lock door{cut, "door"};
  const auto call = door.try_acquire(10s);
  expect_given_up(call);
  cut->reconnect();
  EXPECT_TRUE(ok(door.state()).holder.is_none());
  EXPECT_TRUE(ok(door.try_acquire()).has_value());
}

TEST_F(wait_with_timeout, late_permits_are_released) {
  const auto call = semaphore{cut, "permits"}.try_acquire(10s);
  expect_given_up(call);
  cut->reconnect();
  EXPECT_EQ(ok(semaphore{yours, "permits"}.state()).held, 0U);
}

TEST_F(wait_with_timeout, a_late_element_stays_in_its_queue) {
  const queue<> orders{yours, "orders"};
  ok(orders.offer("first"));
  const auto call = queue<>{cut, "orders"}.take(10s);
  expect_given_up(call);
  cut->reconnect();
  EXPECT_EQ(ok(orders.poll()), "first");
}

TEST_F(wait_with_timeout, a_late_call_leaves_its_barrier) {
  const barrier start{cut, "start"};
  expect_given_up(start.try_wait(10s));
  expect_given_up(start.try_meet(2, 10s));
  cut->reconnect();
  EXPECT_EQ(ok(start.state()).waiting, 0U);
  EXPECT_EQ(ok(start.state()).arrived, 0U);
}

TEST_F(wait_with_timeout, a_late_grant_is_released_if_only_a_continuation_waits) {
  absl::Status seen;
  shared_lock{cut, "schema"}.try_acquire_shared(10s).then(
      [&seen](const auto& got) { seen = got.status(); });
  replica.advance(12'000);
  EXPECT_TRUE(absl::IsDeadlineExceeded(seen)) << seen;
  cut->reconnect();
  EXPECT_EQ(ok(shared_lock{yours, "schema"}.state()).readers, 0U);
}

TEST_F(wait_with_timeout, dropping_the_future_withdraws_the_call_at_once) {
  const semaphore permits{mine, "permits"};
  ok(permits.set_permits(0));
  static_cast<void>(permits.try_acquire(10s));
  EXPECT_EQ(ok(permits.state()).waiting, 0U);
}

TEST_F(wait_with_timeout, a_grant_that_came_in_time_outlasts_the_timeout) {
  const lock door{cut, "door"};
  const auto call = door.try_acquire(10s);
  cut->reconnect();
  replica.advance(20'000);
  EXPECT_TRUE(ok(door.check(ok(call).value().token)));
}

// No log time passes here, as in an outage.
TEST_F(wait_with_timeout, hold_counts_real_time_and_leaves_no_grant) {
  EXPECT_TRUE(absl::IsDeadlineExceeded(lock(cut, "door").hold(1ms).status()));
  EXPECT_TRUE(absl::IsDeadlineExceeded(semaphore(cut, "permits").hold(1ms).status()));
  EXPECT_TRUE(absl::IsDeadlineExceeded(shared_lock(cut, "schema").hold(1ms).status()));
  EXPECT_TRUE(absl::IsDeadlineExceeded(shared_lock(cut, "schema").hold_shared(1ms).status()));
  cut->reconnect();
  EXPECT_TRUE(lock(yours, "door").hold(0ms).ok());
  EXPECT_TRUE(semaphore(yours, "permits").hold(0ms).ok());
  EXPECT_TRUE(shared_lock(yours, "schema").hold(0ms).ok());
}

}  // namespace
}  // namespace atomix::timed_wait_test
