// SPDX-License-Identifier: Apache-2.0
// Callbacks that take their time: on their own threads, in order, without harm to the session.
#include "actors/admin/server_requests.hpp"
#include "actors/runtime/callback_strand.hpp"
#include "actors/runtime/callback_thread.hpp"

#include "resources/bus/bus.hpp"

#include <stdexcept>

#include "tests/actors/running_cluster.hpp"
#include "tests/actors/short_session.hpp"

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

class manual_signal final : public actors::wake_signal {
 public:
  void post() override { ++posts; }
  void wait() override {
    asleep.set(absl::OkStatus());
    EXPECT_TRUE(await(woken.get_future()).ok());
  }

  int posts = 0;
  promise<void> asleep;
  promise<void> woken;
};

TEST(callback_thread, is_woken_once_for_a_batch) {
  const auto signal = std::make_shared<manual_signal>();
  actors::callback_thread thread{signal};
  thread.post([] {});
  EXPECT_TRUE(await(signal->asleep.get_future()).ok());
  const promise<void> last;
  thread.post([] {});
  thread.post([last] { last.set(absl::OkStatus()); });
  EXPECT_EQ(signal->posts, 1);
  EXPECT_FALSE(last.get_future().is_ready());
  signal->woken.set(absl::OkStatus());
  EXPECT_TRUE(await(last.get_future()).ok());
  thread.finish();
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
  // By value: it may still be running for the increment when the test ends.
  const auto ears = n.on_change([n, seen](const counter_change&) { seen.set(n.get().get()); });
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
  options.session_timeout = short_session_timeout;
  log_of<session_state> states;
  const auto c = running_cluster::connect(options);
  const auto e = c.get<election>("e");
  const promise<void> ends;
  ASSERT_TRUE(await(e.run("me", [&](index_t epoch) {
                const auto is_deposed = [&] {
                  return !*await(e.is_leader(epoch));
                };
                EXPECT_FALSE(wait_until(is_deposed, 3 * short_session_timeout));
                ends.set(absl::OkStatus());
              })).ok());
  c.on_state_change([&](session_state s) { states.add(s); });
  EXPECT_TRUE(await(ends.get_future()).ok());
  EXPECT_EQ(states.all(), std::vector{session_state::connected});
}

TEST(callbacks, that_work_do_not_hold_up_losses_and_states) {
  started_cluster servers{1};
  auto options = servers.how_to_connect();
  options.session_timeout = short_session_timeout;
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

TEST(callback_strand, goes_on_after_an_exception) {
  const auto thread = std::make_shared<actors::callback_thread>();
  const auto strand = std::make_shared<actors::callback_strand>(thread);
  const promise<void> next;
  strand->post([] { throw 7; });
  strand->post([next] { next.set(absl::OkStatus()); });
  EXPECT_TRUE(await(next.get_future()).ok());
  strand->finish();
  thread->finish();
}

void throw_from_callbacks(const client& thrower, const client& other) {
  thrower.on_state_change([](session_state) { throw 7; });
  const auto seen = std::make_shared<log_of<std::int64_t>>();
  const auto n = thrower.get<counter>("n");
  const subscription ears = n.on_change([seen](const counter_change& change) {
    seen->add(change.new_value);
    throw std::out_of_range{"map::at"};
  });
  ASSERT_TRUE(await(ears.ready()).ok());
  const auto written = other.get<counter>("n");
  ASSERT_TRUE(await(written.set(1)).ok());
  ASSERT_TRUE(await(written.set(2)).ok());
  ASSERT_TRUE(await(written.events_handled()).ok());
  EXPECT_EQ(seen->all(), (std::vector<std::int64_t>{1, 2}));

  const promise<void> later;
  const auto added = n.increment_and_get();
  added.then([](const auto&) { throw 7; });
  added.then([later](const auto& sum) { later.set(sum.status()); });
  EXPECT_TRUE(await(later.get_future()).ok());

  const auto shop = thrower.get<bus>("shop");
  ASSERT_TRUE(await(shop.open("127.0.0.1:0")).ok());
  const bus_consumer consumer =
      shop.consume("t", [](const std::string&) -> std::string { throw 7; });
  ASSERT_TRUE(await(consumer.ready()).ok());
  const absl::Status sent = await(other.get<bus>("shop").send("t", "", long_enough)).status();
  EXPECT_TRUE(absl::IsInternal(sent)) << sent;
  EXPECT_EQ(certainty_of(sent), certainty::unknown);
  EXPECT_EQ(thrower.state(), session_state::connected);
}

TEST(callbacks, that_throw_end_neither_a_thread_nor_the_session) {
  for (const bool has_threads : {true, false}) {
    SCOPED_TRACE(has_threads ? "with callback threads" : "without callback threads");
    started_cluster servers{1};
    auto options = servers.how_to_connect();
    options.callback_threads = has_threads;
    log_of<session_state> states;
    auto thrower = running_cluster::connect(options);
    throw_from_callbacks(thrower, servers.connect());
    thrower.on_state_change([&](session_state now) { states.add(now); });
    thrower.close();
    EXPECT_TRUE(states.await(session_state::closed)) << "after a listener that throws";
  }
}

TEST(callbacks, of_a_replica_throw_into_its_log) {
  started_cluster servers{1};
  const auto n = servers.at(0).get<counter>("n");
  const subscription ears = n.on_change([](const counter_change&) { throw 7; });
  ASSERT_TRUE(await(ears.ready()).ok());
  const auto added = n.increment_and_get();
  const auto changed = transform<void>(added, [](const auto&) -> absl::Status { throw 7L; });
  EXPECT_TRUE(absl::IsInternal(await(changed)));
  EXPECT_TRUE(servers.said("A listener of 'n' threw int"));
  EXPECT_TRUE(servers.said("A function of transform threw long"));
  EXPECT_EQ(await(n.increment_and_get()).value_or(0), 2);
}

TEST(callbacks, a_log_function_that_throws_does_not_stop_its_replica) {
  running_cluster servers{1};
  log_of<std::string> lines;
  auto options = servers.options(0);
  options.log = [&lines](std::string_view, std::string_view sentence) {
    lines.add(std::string{sentence});
    throw 7;
  };
  const auto member = replica::start(options);
  ASSERT_TRUE(member.ok()) << member.status();
  EXPECT_EQ(await(member->get<counter>("n").increment_and_get()).value_or(0), 1);
  EXPECT_FALSE(lines.all().empty());
}

TEST(callbacks, a_receiver_that_throws_fails_the_download_of_a_snapshot) {
  started_cluster servers{1};
  ASSERT_TRUE(await(servers.at(0).get<counter>("n").set(1)).ok());
  const absl::Status saved = actors::save_snapshot(
      servers.server(0), 1, long_enough, [](std::string_view, std::uint64_t) -> absl::Status {
        throw 7;
      });
  EXPECT_EQ(saved.message(), "The receiver of a snapshot threw int");
}

}  // namespace
}  // namespace atomix
