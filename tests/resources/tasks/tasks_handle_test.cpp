// SPDX-License-Identifier: Apache-2.0
// Tasks as users have them, over a replica in this process.
#include "resources/tasks/tasks.hpp"

#include <chrono>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix::tasks_handle_test {
namespace {

using task = assigned_task<int>;
using std::chrono_literals::operator""ms;

struct tasks_handle : handle_fixture {
  tasks<int> here{mine, "t"};
  tasks<int> there{yours, "t"};
  std::vector<int> done;

  task_worker work(const tasks<int>& on) {
    return on.work([this](const task& t) {
      done.push_back(t.content);
      return absl::OkStatus();
    });
  }
  task_counts counts() const { return here.counts().get().value_or(task_counts{}); }
};

TEST_F(tasks_handle, are_done_in_order) {
  EXPECT_TRUE(here.submit(1).get().ok());
  const future<void> two = here.run(2);
  EXPECT_FALSE(two.is_ready());
  const task_worker worker = work(there);
  EXPECT_TRUE(two.get().ok());
  EXPECT_TRUE(here.run(3).get().ok());
  EXPECT_EQ(done, (std::vector{1, 2, 3}));
}

TEST_F(tasks_handle, of_more_than_256_MiB_are_refused) {
  const tasks<std::string> large{mine, "large"};
  const std::string half_a_mib(std::size_t{1} << 19U, 'x');
  for (int i = 0; i < 512; ++i)
    ASSERT_TRUE(large.submit(half_a_mib).get().ok()) << i;
  const absl::Status more = large.submit("y").get().status();
  EXPECT_EQ(more.code(), absl::StatusCode::kResourceExhausted);
  EXPECT_NE(more.message().find("256 MiB: nothing was added"), std::string::npos) << more;
  EXPECT_EQ(large.counts().get().value_or(task_counts{}).waiting, 512U) << "nothing is lost";
}

TEST_F(tasks_handle, of_a_worker_that_ends_go_to_another_one_first) {
  const promise<void> never;
  std::vector<std::uint64_t> tries;
  const task_worker lost = there.work([&never](const task&) { return never.get_future(); });
  here.submit(1).get().IgnoreError();
  here.submit(2).get().IgnoreError();
  EXPECT_EQ(counts().assigned, 1U);
  replica.expire(yours);
  EXPECT_EQ(counts().waiting, 2U);
  const task_worker next = here.work([&](const task& t) {
    done.push_back(t.content);
    tries.push_back(t.tries);
    return absl::OkStatus();
  });
  EXPECT_EQ(done, (std::vector{1, 2}));
  EXPECT_EQ(tries, (std::vector<std::uint64_t>{2, 1}));
}

TEST_F(tasks_handle, outlive_any_number_of_workers) {
  const promise<void> never;
  const future<void> done_at_last = here.run(1);
  std::uint64_t tries = 0;
  const auto never_ends = [&](const task& t) {
    tries = t.tries;
    return never.get_future();
  };
  for (const std::uint64_t lost : {1U, 2U, 3U}) {
    const std::shared_ptr<local_invoker> theirs = replica.connect();
    const task_worker worker = tasks<int>{theirs, "t"}.work(never_ends);
    EXPECT_EQ(tries, lost);
    replica.expire(theirs);
  }
  const task_worker last = work(there);
  EXPECT_EQ(done, std::vector{1});
  EXPECT_TRUE(done_at_last.get().ok());
}

TEST_F(tasks_handle, are_done_although_their_submitter_ended) {
  const future<void> result = here.run(1);
  replica.expire(mine);
  EXPECT_EQ(certainty_of(result.get()), certainty::unknown);
  const task_worker worker = work(there);
  EXPECT_EQ(done, std::vector{1});
}

TEST_F(tasks_handle, that_fail_are_tried_again_and_then_set_aside) {
  EXPECT_EQ(here.configure({2}).get()->tries_max, 2U);
  int tries = 0;
  const task_worker worker = there.work([&tries](const task&) -> absl::Status {
    if (++tries % 2 == 0) return absl::UnavailableError("not now");
    throw std::runtime_error("an exception");
  });
  const absl::Status failed = here.run(1).get();
  EXPECT_EQ(failed.code(), absl::StatusCode::kAborted);
  EXPECT_EQ(failed.message(), "not now");
  EXPECT_EQ(tries, 2);
  const auto list = here.failed().get();
  ASSERT_TRUE(list.ok());
  ASSERT_EQ(list->size(), 1U);
  EXPECT_EQ(list->front().content, 1);
  EXPECT_EQ(*here.retry().get(), 1U);
  EXPECT_EQ(tries, 4);
  EXPECT_EQ(*here.discard(list->front().number).get(), 1U);
  EXPECT_EQ(counts().failed, 0U);
}

TEST_F(tasks_handle, that_fail_pause_twice_as_long_each_time_up_to_a_limit) {
  ok(here.configure({.tries_max = 5, .pause = 100ms, .pause_max = 500ms}));
  std::vector<std::uint64_t> times;
  const task_worker worker = there.work([&](const task&) {
    times.push_back(replica.now().value());
    return absl::UnavailableError("not now");
  });
  ok(here.submit(1));
  for (int step = 0; step < 20; ++step)  // a handler reports once `advance` has returned
    replica.advance(100);
  EXPECT_EQ(times, (std::vector<std::uint64_t>{0, 100, 300, 700, 1'200}));
}

TEST_F(tasks_handle, that_failed_wait_for_a_better_worker_but_not_for_ever) {
  ok(here.configure({.pause = 100ms, .pause_max = 1'000ms}));
  const promise<void> never;
  const task_worker busy = here.work([&never](const task&) { return never.get_future(); });
  const task_worker flaky = there.work(
      [](const task& t) { return t.tries == 1 ? absl::UnavailableError("") : absl::OkStatus(); });
  ok(here.submit(1));
  const future<void> two = here.run(2);
  replica.advance(1'000);
  EXPECT_FALSE(two.is_ready());
  replica.advance(100);
  ok(two);
}

TEST_F(tasks_handle, with_a_delay_let_others_pass) {
  const task_worker worker = work(there);
  ok(here.submit(1, {.delay = 200ms}));
  ok(here.submit(2));
  replica.advance(100);
  EXPECT_EQ(done, std::vector{2});
  EXPECT_EQ(ok(here.list()).at(0).stage, task_stage::delayed);
  replica.advance(100);
  EXPECT_EQ(done, (std::vector{2, 1}));
}

TEST_F(tasks_handle, with_the_same_key_are_one_task_until_the_key_is_forgotten) {
  EXPECT_EQ(ok(here.reconfigure({.key_lifetime = 500ms})).tries_max, 10U);
  const index_t number = ok(here.submit(1, {.key = "k"}));
  const std::vector waiting{here.run(2, {.key = "k"}), here.run(3, {.key = "k"})};
  const task_worker worker = work(there);
  ok(waiting[0]);
  ok(waiting[1]);
  ok(there.run(4, {.key = "k"}));
  EXPECT_EQ(ok(here.submit(5, {.key = "k"})), number);
  replica.advance(500);
  ok(here.run(6, {.key = "k"}));
  EXPECT_EQ(done, (std::vector{1, 6}));
}

TEST_F(tasks_handle, that_are_cancelled_tell_their_handler_and_their_submitter) {
  const task_worker worker = there.work([](const task& t) { return t.revoked; });
  const future<void> result = here.run(1);
  const index_t number = ok(here.list()).at(0).number;
  ok(here.submit(2));
  EXPECT_TRUE(ok(here.cancel(number)));
  EXPECT_EQ(result.get().message(), "The task was cancelled.");
  EXPECT_FALSE(ok(here.cancel(number)));
  EXPECT_EQ(counts().assigned, 1U) << "the worker has the next one";
  EXPECT_TRUE(ok(here.cancel(ok(here.list()).at(0).number)));
  EXPECT_EQ(counts().assigned, 0U);
}

TEST_F(tasks_handle, that_exceed_their_time_limit_fail_whatever_they_report) {
  ok(here.configure({.tries_max = 1, .time_limit = 200ms}));
  const promise<void> slow;
  const task_worker worker = there.work([&slow](const task&) { return slow.get_future(); });
  const future<void> result = here.run(1);
  replica.advance(300);
  EXPECT_FALSE(result.is_ready()) << "the worker has time to end the try";
  slow.set(absl::OkStatus());
  EXPECT_EQ(result.get().message(), "The try exceeded its time limit.");
}

TEST_F(tasks_handle, end_before_their_worker_stops) {
  const promise<void> slow;
  task_worker worker = there.work([&slow](const task&) { return slow.get_future(); });
  const future<void> one = here.run(1);
  here.submit(2).get().IgnoreError();
  worker.stop();
  EXPECT_EQ(counts().workers, 1U) << "it is at work";
  slow.set(absl::OkStatus());
  EXPECT_TRUE(one.get().ok());
  EXPECT_EQ(counts().workers, 0U);
  EXPECT_EQ(counts().waiting, 1U) << "it has not taken another one";
}

TEST_F(tasks_handle, are_done_by_the_same_workers_after_a_deletion) {
  const task_worker worker = work(there);
  EXPECT_TRUE(here.destroy().get().ok());
  EXPECT_TRUE(here.run(1).get().ok());
  EXPECT_EQ(done, std::vector{1});
}

TEST_F(tasks_handle, do_not_go_to_a_worker_whose_handler_outlives_its_session) {
  const promise<void> slow;
  const task_worker stuck = there.work([&slow](const task&) { return slow.get_future(); });
  const future<void> one = here.run(1);
  replica.expire(yours);
  replica.reopen(yours);
  EXPECT_EQ(counts().workers, 0U);
  EXPECT_EQ(counts().waiting, 1U);
  slow.set(absl::OkStatus());
  ok(one);
  EXPECT_EQ(counts().workers, 1U);
}

TEST_F(tasks_handle, do_not_go_to_a_worker_whose_handler_outlives_their_list) {
  const promise<void> slow;
  const task_worker stuck = there.work([&slow](const task&) { return slow.get_future(); });
  ok(here.submit(1));
  ok(here.destroy());
  const future<void> two = here.run(2);
  EXPECT_EQ(counts().waiting, 1U);
  slow.set(absl::OkStatus());
  ok(two);
}

TEST_F(tasks_handle, that_failed_go_to_any_worker_if_there_are_no_pauses) {
  const promise<void> never;
  const task_worker busy = here.work([&never](const task&) { return never.get_future(); });
  const task_worker flaky = there.work([](const task& t) {
    const auto& [number, tries, content] = t;
    return tries == 1 ? absl::UnavailableError("") : absl::OkStatus();
  });
  ok(here.submit(1));
  EXPECT_TRUE(here.run(2).is_ready());
}

TEST_F(tasks_handle, are_over_with_their_list) {
  const future<void> waits = here.run(1);
  EXPECT_TRUE(there.destroy().get().ok());
  EXPECT_EQ(waits.get().code(), absl::StatusCode::kAborted);
}

}  // namespace
}  // namespace atomix::tasks_handle_test
