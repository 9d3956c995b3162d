// SPDX-License-Identifier: Apache-2.0
// Workers on real threads, and what becomes of their tasks when their client closes.
#include "resources/tasks/tasks.hpp"

#include "tests/actors/running_cluster.hpp"

namespace atomix::worker_test {
namespace {

struct workers : testing::Test {
  started_cluster servers{1};
  client boss = servers.connect();
  tasks<int> jobs = boss.get<tasks<int>>("jobs");
  log_of<int> begun;
};

TEST_F(workers, do_tasks_at_once_and_hold_up_no_callback) {
  const promise<void> go_on;
  const auto handler = [&](const assigned_task<int>& task) {
    begun.add(task.content);
    return await(go_on.get_future());
  };
  const task_worker worker = jobs.work(handler, {.concurrency = 2});
  const std::vector done{jobs.run(1), jobs.run(2), jobs.run(3)};
  ASSERT_TRUE(begun.await(1) && begun.await(2));
  on_thread_of(boss, [] {});
  EXPECT_EQ(await(jobs.counts())->waiting, 1U);
  go_on.set(absl::OkStatus());
  for (const future<void>& each : done)
    EXPECT_TRUE(await(each).ok());
}

TEST_F(workers, report_their_task_before_their_client_is_gone) {
  const future<void> done = jobs.run(1);
  std::optional<client> other = servers.connect();
  const auto theirs = other->get<tasks<int>>("jobs");
  const task_worker idle = other->get<tasks<int>>("idle").work(
      [](const assigned_task<int>&) { return absl::OkStatus(); });
  ASSERT_TRUE(await(idle.ready()).ok());
  // The idle worker leaves when the client begins to close.
  const task_worker worker = theirs.work([&](const assigned_task<int>& task) {
    begun.add(task.content);
    const auto is_closing = [&] {
      return await(boss.get<tasks<int>>("idle").counts())->workers == 0;
    };
    return wait_until(is_closing) ? absl::OkStatus()
                                  : absl::DeadlineExceededError("it does not close");
  });
  ASSERT_TRUE(begun.await(1));
  other.reset();
  EXPECT_TRUE(await(done).ok());
}

TEST_F(workers, give_their_task_back_after_the_grace_period) {
  client_options options = servers.how_to_connect();
  options.task_grace = milliseconds{1};
  client other = running_cluster::connect(options);
  const auto handler = [&](const assigned_task<int>& task) {
    begun.add(task.content);
    return await(task.revoked);
  };
  const task_worker worker = other.get<tasks<int>>("jobs").work(handler, {});
  ASSERT_TRUE(await(jobs.submit(1)).ok());
  ASSERT_TRUE(begun.await(1));
  other.close();
  const auto left = await(jobs.list());
  ASSERT_EQ(left->size(), 1U);
  EXPECT_EQ(left->front().stage, task_stage::waiting);
  EXPECT_EQ(left->front().tries, 0U);
}

}  // namespace
}  // namespace atomix::worker_test
