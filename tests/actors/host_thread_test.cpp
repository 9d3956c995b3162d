// SPDX-License-Identifier: Apache-2.0
// A client inside a user's program: its executor and log, waits in real time, listeners that end,
// and callbacks that would wait for themselves.
#include "actors/asio_operations.hpp"

#include "resources/group/group.hpp"
#include "resources/handle/callbacks/callback_scope.hpp"
#include "resources/tasks/tasks.hpp"

#include <absl/strings/match.h>

#include "tests/actors/running_cluster.hpp"

namespace atomix::host_thread_test {
namespace {

struct host_thread : testing::Test {
  [[nodiscard]] client on_asio() {
    client_options options = servers.how_to_connect();
    options.executor = posting_to(io.get_executor());
    return running_cluster::connect(options);
  }
  template <class Condition>
  void run_until(Condition holds) {
    const auto work = asio::make_work_guard(io);
    while (!holds())
      ASSERT_NE(io.run_one_for(long_enough), 0U);
  }

  asio::io_context io;
  log_of<std::string> told;
  started_cluster servers{1};
};

TEST_F(host_thread, the_executor_runs_callbacks_in_the_order_of_the_log) {
  const client c = on_asio();
  const auto n = c.get<counter>("n");
  std::vector<std::int64_t> seen;
  const subscription changes = n.on_change([&](const counter_change& change) {
    EXPECT_TRUE(io.get_executor().running_in_this_thread());
    seen.push_back(change.new_value);
  });
  ASSERT_TRUE(await(changes.ready()).ok());
  for (int i = 0; i < 3; ++i)
    ASSERT_TRUE(await(n.increment_and_get()).ok());
  EXPECT_TRUE(seen.empty());
  run_until([&] { return seen.size() == 3; });
  EXPECT_EQ(seen, (std::vector<std::int64_t>{1, 2, 3}));
}

TEST_F(host_thread, callbacks_outlast_an_executor_that_throws_once) {
  client_options options = servers.how_to_connect();
  options.executor = [this, has_thrown = false](std::function<void()> job) mutable {
    if (std::exchange(has_thrown, true)) return asio::post(io, std::move(job));
    throw std::runtime_error{"the queue is full"};
  };
  const client c = running_cluster::connect(options);
  const auto n = c.get<counter>("n");
  const subscription changes = n.on_change([this](const auto&) { told.add("change"); });
  for (int i = 0; i < 3; ++i)
    ASSERT_TRUE(await(n.increment_and_get()).ok());
  run_until([&] { return told.all().size() == 3; });
}

TEST_F(host_thread, closing_waits_for_no_job_that_has_not_begun) {
  client c = on_asio();
  const subscription changes =
      c.get<counter>("n").on_change([this](const auto&) { told.add("x"); });
  ASSERT_TRUE(await(c.get<counter>("n").increment_and_get()).ok());
  c.close();
  EXPECT_TRUE(told.all().empty());
}

asio::awaitable<void> count_then_wait(counter n, lock taken, log_of<std::string>& told) {
  told.add(absl::StrCat((co_await async_wait(n.increment_and_get())).value()));
  const auto grant = co_await async_wait(taken.acquire());
  told.add(absl::StatusCodeToString(grant.status().code()));
}

TEST_F(host_thread, a_stop_cancels_what_a_coroutine_of_asio_awaits) {
  const client c = on_asio();
  const client holder = servers.connect();
  const auto held = holder.get<lock>("l").hold();
  std::stop_source stop;
  const future<void> ended = spawn_until(
      stop.get_token(),
      io.get_executor(),
      count_then_wait(c.get<counter>("n"), c.get<lock>("l"), told));
  run_until([&] { return !told.all().empty(); });
  stop.request_stop();
  run_until([&] { return ended.is_ready(); });
  EXPECT_EQ(told.all(), (std::vector<std::string>{"1", "CANCELLED"}));
}

TEST_F(host_thread, a_client_starts_before_its_cluster_and_logs_to_its_hook) {
  servers.stop(0);
  client_options options = servers.how_to_connect();
  options.log = [this](std::string_view, std::string_view line) {
    told.add(std::string{line});
  };
  const auto c = client::start(options);
  const auto counted = c.value().get<counter>("n").increment_and_get();
  EXPECT_FALSE(c->connected().is_ready());
  counted.then([only = std::make_unique<int>()](auto&&) { throw std::runtime_error{"oops"}; });
  servers.start(0);
  EXPECT_EQ(await(counted).value(), 1);
  EXPECT_TRUE(told.await([](const auto& all) {
    return std::ranges::any_of(
        all, [](const auto& line) { return absl::StrContains(line, "oops"); });
  }));
}

TEST_F(host_thread, a_wait_in_real_time_ends_during_an_outage_and_leaves_no_grant) {
  const client c = servers.connect();
  servers.stop(0);
  EXPECT_TRUE(absl::IsDeadlineExceeded(c.get<lock>("l").hold(milliseconds{20}).status()));
  const auto tried = c.get<lock>("tried").try_acquire(milliseconds{20});
  EXPECT_TRUE(absl::IsDeadlineExceeded(await(tried).status()));
  const auto n = c.get<counter>("n");
  EXPECT_TRUE(absl::IsDeadlineExceeded(await(n.within(milliseconds{20}, n.get())).status()));
  servers.start(0);
  ASSERT_TRUE(await(n.get()).ok());
  EXPECT_TRUE(await(servers.connect().get<lock>("l").acquire()).ok());
  EXPECT_TRUE(await(servers.connect().get<lock>("tried").acquire()).ok());
}

TEST_F(host_thread, the_end_of_a_scope_waits_for_its_listener) {
  const client c = servers.connect();
  const auto n = c.get<counter>("n");
  callback_scope scope;
  const promise<void> is_ending;
  const subscription changes = n.on_change(scope.bind([&](const counter_change&) {
    told.add("begun");
    EXPECT_TRUE(await(is_ending.get_future()).ok() && await(n.get()).ok());
    told.add("ended");
  }));
  ASSERT_TRUE(await(n.increment_and_get()).ok() && told.await("begun"));
  is_ending.set(absl::OkStatus());
  scope.end();
  EXPECT_EQ(told.all().back(), "ended");
  ASSERT_TRUE(await(n.increment_and_get()).ok());
  on_thread_of(c, [] {});
  EXPECT_EQ(told.all().size(), 2U);
}

TEST_F(host_thread, a_callback_that_waits_for_its_own_thread_gets_an_error) {
  const client c = servers.connect();
  const auto jobs = c.get<tasks<int>>("jobs");
  const task_worker worker = jobs.work([](const assigned_task<int>&) { return absl::OkStatus(); });
  ASSERT_TRUE(await(worker.ready()).ok());
  on_thread_of(c, [&] { EXPECT_TRUE(absl::IsFailedPrecondition(jobs.run(1).get())); });
}

TEST_F(host_thread, a_task_for_a_busy_client_goes_to_another_worker) {
  const auto done = [](const assigned_task<int>&) {
    return absl::OkStatus();
  };
  const client busy = servers.connect();
  const client idle = servers.connect();
  const auto jobs = idle.get<tasks<int>>("jobs");
  const task_worker first = busy.get<tasks<int>>("jobs").work(done);
  ASSERT_TRUE(await(first.ready()).ok());
  on_thread_of(busy, [&] {
    const future<void> run = jobs.run(1);
    const task_worker second = jobs.work(done);
    EXPECT_TRUE(await(run).ok());
  });
}

}  // namespace
}  // namespace atomix::host_thread_test
