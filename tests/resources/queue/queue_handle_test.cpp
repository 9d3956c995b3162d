// SPDX-License-Identifier: Apache-2.0
// Queues as users have them, over a replica in this process.
#include "resources/handle/forwarding_invoker.hpp"
#include "resources/lock/lock.hpp"
#include "resources/queue/machine.hpp"
#include "resources/queue/queue.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

using namespace std::chrono_literals;
using maybe = std::optional<int>;

/// Makes the queue answer as before its version 1, which ignores `accepts`.
class session_before_version_1 final : public resources::forwarding_invoker {
 public:
  using forwarding_invoker::forwarding_invoker;

  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    using commands = resources::queue::machine::commands;
    if (auto take = resources::decode_op_as<commands, resources::queue::proto::Take>(operation)) {
      take->set_accepts(false);
      operation = resources::encode_op<commands>(*take);
    }
    inner()->withdrawable_command(resource, std::move(operation), std::move(done), how);
  }
};

/// Holds back the command that returns an element, and shows whether a close would wait.
class session_without_room final : public resources::forwarding_invoker {
 public:
  using forwarding_invoker::forwarding_invoker;

  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    using commands = resources::queue::machine::commands;
    if (!resources::is_encoded_as<commands, resources::queue::proto::GiveBack>(operation))
      return inner()->withdrawable_command(resource, std::move(operation), std::move(done), how);
    held_back_ = [=, this] {
      inner()->command(resource, operation, done);
    };
  }
  absl::StatusOr<std::shared_ptr<void>> delay_close() override { return delay_; }

  [[nodiscard]] bool delays_close() const { return delay_.use_count() > 1; }
  void make_room() { std::exchange(held_back_, nullptr)(); }

 private:
  std::shared_ptr<void> delay_ = std::make_shared<int>();
  std::function<void()> held_back_;
};

struct queue_handle : handle_fixture {
  queue<int> here{mine, "q"};
  queue<int> there{yours, "q"};

  void fill(const std::vector<int>& with) const {
    for (const int each : with)
      EXPECT_TRUE(here.offer(each).get().ok());
  }
  /// Sends all commands of `calls` before the first reply is handled.
  void at_once(const std::function<void()>& calls) const {
    mine->query({}, std::string{until_events_are_handled}, consistency::atomic, [&](const auto&) {
      calls();
    });
  }
};

TEST_F(queue_handle, gives_elements_in_the_order_in_which_they_came) {
  fill({1, 2, 3, 2});
  EXPECT_EQ(ok(there.size()), 4U);
  EXPECT_EQ(ok(there.peek()), maybe{1});
  EXPECT_TRUE(ok(there.contains(3)));
  EXPECT_TRUE(ok(there.remove(2)));
  EXPECT_FALSE(ok(there.remove(7)));
  EXPECT_EQ(ok(there.poll()), maybe{1});
  EXPECT_EQ(ok(here.poll()), maybe{3});
  EXPECT_EQ(ok(here.take(1s)), maybe{2});
  EXPECT_EQ(ok(here.poll()), std::nullopt);
  EXPECT_EQ(ok(here.peek()), std::nullopt);
  EXPECT_TRUE(ok(here.is_empty()));
}

// `co_await` and `context::within` watch a future in this way, which decodes its result.
TEST_F(queue_handle, a_close_waits_for_an_element_that_was_decoded_but_not_read) {
  const auto session = std::make_shared<session_without_room>(mine);
  const queue<int> watched{session, "q"};
  fill({7});
  resources::when_readable(watched.poll(), [] {});
  EXPECT_TRUE(session->delays_close());
  session->make_room();
  EXPECT_FALSE(session->delays_close());
  EXPECT_EQ(ok(there.peek()), maybe{7});
}

TEST_F(queue_handle, lets_clients_wait_in_order) {
  const future<int> first = here.take();
  const future<maybe> second = there.take(1s);
  const future<maybe> third = here.take(100ms);
  EXPECT_FALSE(first.is_ready());
  fill({1});
  EXPECT_EQ(ok(first), 1);
  replica.advance(200);
  EXPECT_EQ(ok(third), std::nullopt);
  fill({2, 3});
  EXPECT_EQ(ok(second), maybe{2});
  EXPECT_EQ(ok(here.size()), 1U) << "no request waits any more";
}

TEST_F(queue_handle, gives_nothing_to_a_session_that_has_ended) {
  const future<int> waits = there.take();
  replica.expire(yours);
  EXPECT_EQ(certainty_of(waits.get().status()), certainty::unknown);
  fill({1});
  EXPECT_EQ(ok(here.poll()), maybe{1});
}

TEST_F(queue_handle, tells_waiters_that_it_was_deleted) {
  const future<int> waits = there.take();
  EXPECT_TRUE(static_cast<const handle&>(here).destroy().get().ok());
  EXPECT_EQ(waits.get().status().code(), absl::StatusCode::kAborted);
}

TEST_F(queue_handle, is_read_in_parts) {
  fill({1, 2, 3});
  const auto two = ok(here.elements({}, 2));
  ASSERT_EQ(two.size(), 2U);
  EXPECT_EQ(two[1].element, 2);
  const auto rest = ok(here.elements(two[1].place));
  ASSERT_EQ(rest.size(), 1U);
  EXPECT_EQ(rest[0].element, 3);
}

TEST_F(queue_handle, has_the_limit_that_was_set_first) {
  EXPECT_EQ(here.configure({0}).get().status().code(), absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(ok(here.configure({1})).elements_max, 1U);
  EXPECT_EQ(ok(there.configure({9})).elements_max, 1U);
  fill({1});
  EXPECT_EQ(here.offer(2).get().code(), absl::StatusCode::kResourceExhausted);
  EXPECT_EQ(ok(here.poll()), maybe{1}) << "nothing is lost";
}

TEST_F(queue_handle, refuses_more_than_256_MiB) {
  const queue<std::string> large{mine, "large"};
  const std::string half_a_mib(std::size_t{1} << 19U, 'x');
  for (int i = 0; i < 512; ++i)
    ASSERT_TRUE(large.offer(half_a_mib).get().ok()) << i;
  const absl::Status more = large.offer("y").get();
  EXPECT_EQ(more.code(), absl::StatusCode::kResourceExhausted);
  EXPECT_NE(more.message().find("256 MiB: nothing was added"), std::string::npos) << more;
  EXPECT_EQ(ok(large.poll()), half_a_mib);
  EXPECT_TRUE(large.offer("y").get().ok()) << "there is room again";
}

TEST_F(queue_handle, tells_what_came_and_went) {
  std::vector<std::string> heard;
  const subscription changes = here.on_change([&heard](const queue<int>::event& e) {
    const std::string kind = e.kind == queue_change::added ? "+" : "-";
    heard.push_back(kind + (e.element ? std::to_string(*e.element) : "all"));
  });
  fill({1, 2});
  ok(there.poll());
  there.clear().get().IgnoreError();
  const future<int> waits = there.take();
  fill({3});
  EXPECT_EQ(heard, (std::vector<std::string>{"+1", "+2", "-1", "-all", "+3", "-3"}));
}

TEST_F(queue_handle, loses_no_element_to_a_take_that_is_cancelled_or_dropped) {
  const future<int> cancelled = here.take();
  static_cast<void>(here.take());
  std::optional<future<int>> unread = here.take();
  cancelled.cancel();
  EXPECT_TRUE(absl::IsCancelled(cancelled.get().status()));
  EXPECT_EQ(certainty_of(cancelled.get().status()), certainty::not_done);
  fill({1, 2});
  EXPECT_EQ(ok(there.peek()), maybe{2});
  unread.reset();
  EXPECT_EQ(ok(there.poll()), maybe{1}) << "it is back in its place";
  EXPECT_EQ(ok(there.size()), 1U);
}

TEST_F(queue_handle, loses_no_element_to_a_poll_that_is_never_read) {
  fill({1, 2});
  std::optional<future<maybe>> unread = here.poll();
  EXPECT_EQ(ok(there.peek()), maybe{2});
  unread.reset();
  EXPECT_EQ(ok(there.poll()), maybe{1}) << "it is back in its place";
}

TEST_F(queue_handle, removes_nothing_for_a_poll_that_is_cancelled_before_its_reply) {
  fill({1});
  std::optional<future<maybe>> polled;
  at_once([&] { polled.emplace(here.poll()).cancel(); });
  ASSERT_TRUE(polled);
  EXPECT_TRUE(absl::IsCancelled(polled->get().status()));
  EXPECT_EQ(certainty_of(polled->get().status()), certainty::not_done);
  EXPECT_EQ(ok(there.poll()), maybe{1});
}

TEST_F(queue_handle, fences_both_steps_of_a_poll) {
  fill({1, 2});
  const lock desk{mine, "desk"};
  const auto held = desk.hold();
  EXPECT_EQ(ok(here.under(held.value()).poll()), maybe{1});
  std::optional<future<maybe>> overtaken;
  at_once([&] {
    overtaken = here.under(held.value()).poll();
    static_cast<void>(desk.release());
  });
  ASSERT_TRUE(overtaken && overtaken->is_ready());
  EXPECT_TRUE(is_fenced_off(overtaken->get().status()));
  EXPECT_TRUE(is_fenced_off(here.under(held.value()).poll().get().status()));
  EXPECT_EQ(ok(there.take()), 2) << "no request is left that reserves it";
}

TEST_F(queue_handle, is_empty_for_a_poll_that_a_deletion_overtakes) {
  fill({1});
  std::optional<future<maybe>> polled;
  at_once([&] {
    polled = here.poll();
    static_cast<void>(there.destroy());
  });
  ASSERT_TRUE(polled && polled->is_ready());
  EXPECT_EQ(ok(*polled), std::nullopt);
}

TEST_F(queue_handle, polls_before_version_1) {
  const queue<int> early{std::make_shared<session_before_version_1>(mine), "q"};
  fill({1});
  static_cast<void>(early.poll());
  EXPECT_EQ(ok(early.poll()), maybe{1});
  EXPECT_EQ(ok(early.poll()), std::nullopt);
}

TEST_F(queue_handle, keeps_an_element_that_came_before_the_cancellation) {
  const future<int> taken = here.take();
  fill({1});
  taken.cancel();
  EXPECT_EQ(ok(taken), 1);
  EXPECT_TRUE(ok(there.is_empty()));
}

TEST_F(queue_handle, ends_a_subscription_when_it_is_deleted) {
  int heard = 0;
  int deletions = 0;
  const subscription first = here.on_add([&heard](const auto&) { ++heard; });
  first.on_deleted([&deletions] { ++deletions; });
  ok(there.destroy());
  EXPECT_EQ(deletions, 1);
  EXPECT_FALSE(first.is_active());
  const subscription second = here.on_add([&heard](const auto&) { heard += 10; });
  fill({1});
  EXPECT_EQ(heard, 10);
}

}  // namespace
}  // namespace atomix
