// SPDX-License-Identifier: Apache-2.0
// Callbacks that take their time: on their own threads, in order, without harm to the session.
#include "actors/runtime/callback_strand.hpp"
#include "actors/runtime/callback_thread.hpp"

#include "tests/actors/running_cluster.hpp"

namespace atomix {
namespace {

TEST(callback_strand, runs_in_order_and_what_waits_before_finish_returns) {
  const auto thread = std::make_shared<actors::callback_thread>();
  const auto strand = std::make_shared<actors::callback_strand>(thread);
  std::vector<int> order;
  for (int i = 0; i < 1'000; ++i)
    strand->post([&order, i] { order.push_back(i); });
  strand->finish();
  ASSERT_EQ(order.size(), 1'000U);
  EXPECT_TRUE(std::is_sorted(order.begin(), order.end()));
  strand->post([&] { order.clear(); });
  EXPECT_TRUE(order.empty()) << "at once, after the end";
  thread->finish();
}

TEST(callback_strand, outlives_its_thread) {
  const auto thread = std::make_shared<actors::callback_thread>();
  const auto strand = std::make_shared<actors::callback_strand>(thread);
  thread->finish();
  std::vector<int> order;
  strand->post([&] {
    order.push_back(1);
    strand->post([&] { order.push_back(3); });
    order.push_back(2);
  });
  EXPECT_EQ(order, (std::vector{1, 2, 3}));
}

TEST(callback_strand, does_not_wait_for_the_callbacks_of_others) {
  const auto thread = std::make_shared<actors::callback_thread>();
  const auto slow = std::make_shared<actors::callback_strand>(thread);
  const auto quick = std::make_shared<actors::callback_strand>(thread);
  const promise<void> begun;
  const promise<void> end;
  slow->post([=] {
    begun.set(absl::OkStatus());
    EXPECT_TRUE(await(end.get_future()).ok());
  });
  ASSERT_TRUE(await(begun.get_future()).ok());
  bool ran = false;
  quick->post([&] { ran = true; });
  quick->finish();
  EXPECT_TRUE(ran);
  end.set(absl::OkStatus());
  slow->finish();
  thread->finish();
}

TEST(callbacks, may_wait_for_futures) {
  started_cluster servers{1};
  const auto c = servers.connect();
  const auto n = c.get<counter>("n");
  const promise<std::int64_t> seen;
  const auto ears = n.on_change([&](const counter_change&) { seen.set(n.get().get()); });
  ASSERT_TRUE(await(ears.ready()).ok());
  ASSERT_TRUE(await(n.set(7)).ok());
  EXPECT_EQ(*await(seen.get_future()), 7);
  const promise<bool> nested;
  n.increment_and_get().then([&](const absl::StatusOr<std::int64_t>&) {
    nested.set(c.get<lock>("l").acquire().get().ok() && c.another().ok());
  });
  EXPECT_EQ(*await(nested.get_future()), true);
}

// It used to run on the thread that keeps the session alive.
TEST(callbacks, that_work_for_longer_than_the_timeout_lose_no_session) {
  started_cluster servers{1};
  auto options = servers.how_to_connect();
  options.session_timeout = milliseconds{500};
  log_of<session_state> states;
  const auto c = running_cluster::connect(options);
  const auto e = c.get<election>("e");
  const promise<void> ends;
  ASSERT_TRUE(await(e.run("me", [&](index_t epoch) {
                const atomix::stopwatch watch;
                while (watch.elapsed() < milliseconds{1'500})
                  EXPECT_EQ(*await(e.is_leader(epoch)), true);
                ends.set(absl::OkStatus());
              })).ok());
  c.on_state_change([&](session_state s) { states.add(s); });
  EXPECT_TRUE(await(ends.get_future()).ok());
  EXPECT_EQ(states.all(), std::vector{session_state::connected});
}

TEST(callbacks, that_work_do_not_hold_up_losses_and_states) {
  started_cluster servers{1};
  auto options = servers.how_to_connect();
  options.session_timeout = milliseconds{500};
  log_of<session_state> states;
  const auto c = running_cluster::connect(options);
  c.on_state_change([&](session_state s) { states.add(s); });
  const auto e = c.get<election>("e");
  const promise<void> lost;
  const auto losses = e.on_lost([&](index_t) { lost.set(absl::OkStatus()); });
  const promise<void> leads;
  const promise<void> stopped;
  ASSERT_TRUE(await(e.run("me", [&](index_t) {
                leads.set(absl::OkStatus());
                stopped.set(await(lost.get_future()));
              })).ok());
  ASSERT_TRUE(await(leads.get_future()).ok());
  servers.stop(0);
  EXPECT_TRUE(await(stopped.get_future()).ok());
  EXPECT_TRUE(states.await(session_state::expired));
}

}  // namespace
}  // namespace atomix
