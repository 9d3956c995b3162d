// SPDX-License-Identifier: Apache-2.0
// Workers that are broken, hang, stop or never start a task, beside a healthy one: no task fails
// for that. And the options of a task.
#include "resources/handle/callbacks/without_callback_queue.hpp"
#include "resources/tasks/machine.hpp"
#include "resources/tasks/tasks.hpp"

#include "instrumentation/limit.hpp"

#include <chrono>
#include <memory>
#include <string>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::worker_test {
namespace {

class worker_drill : public drill {
 protected:
  worker_drill() : drill(1) {}

  static constexpr std::chrono::milliseconds short_time{100};

  [[nodiscard]] tasks<> configured(const std::string& name, const tasks_config& config) const {
    tasks<> list{session_, name};
    EXPECT_TRUE(succeeds(list.configure(config)));
    return list;
  }

  /// Returns when its handler has a task, which ends with `end`.
  [[nodiscard]] task_worker start_hanging(const tasks<>& list, const promise<void>& end) const {
    const promise<void> started;
    task_worker worker = list.work([started, end](const auto&) {
      started.set(absl::OkStatus());
      return end.get_future();
    });
    EXPECT_TRUE(succeeds(started.get_future())) << "the start of a task";
    return worker;
  }

  const std::shared_ptr<actors::session> session_ = connect();
  const std::shared_ptr<actors::session> other_ = connect();
};

TEST_P(worker_drill, no_task_fails_because_another_worker_is_broken) {
  const tasks<> list = configured("broken", {.tries_max = 2, .pause = short_time});
  const task_worker healthy = list.work([&world = context().world](const auto&) {
    const promise<void> done;
    world.after(300 * millisecond, process_id{}, [done] { done.set(absl::OkStatus()); });
    return done.get_future();
  });
  ASSERT_TRUE(succeeds(healthy.ready()));
  const task_worker broken = tasks<>{other_, "broken"}.work(
      [](const auto&) { return absl::NotFoundError("no such program"); });
  ASSERT_TRUE(succeeds(broken.ready())) << "a broken worker";
  for (const future<void>& done : {list.run("1"), list.run("2"), list.run("3")})
    ASSERT_TRUE(succeeds(done)) << "a task beside a broken worker";
}

TEST_P(worker_drill, a_task_is_tried_again_after_a_huge_error_text) {
  const tasks<> list = configured("huge", {.tries_max = 2, .pause = short_time});
  const task_worker worker = list.work([](const assigned_task<std::string>& task) {
    return task.tries == 1 ? absl::InternalError(std::string(5U << 20U, 'e')) : absl::OkStatus();
  });
  const sim_time began = context().world.now();
  ASSERT_TRUE(succeeds(list.run("task"))) << "a task after a huge error text";
  EXPECT_GE(context().world.now() - began, 80 * millisecond) << "a retry waits";
}

TEST_P(worker_drill, a_try_that_hangs_ends_at_its_time_limit) {
  const tasks<> list = configured("slow", {.tries_max = 1, .time_limit = short_time});
  const promise<void> never;
  const promise<void> revoked;
  const task_worker worker = list.work([never, revoked](const assigned_task<std::string>& task) {
    task.revoked.then([revoked](const absl::Status& why) { revoked.set(why); });
    return never.get_future();
  });
  const absl::Status ended = finish(list.run("task"));
  EXPECT_TRUE(is_error(ended, kAborted, "time limit")) << "a task that hangs";
  const absl::Status told = finish(revoked.get_future());
  EXPECT_TRUE(is_error(told, kDeadlineExceeded, "time limit"));
  never.set(absl::OkStatus());
}

// Without a grace period, which would block the thread.
TEST_P(worker_drill, a_worker_that_stops_gives_its_task_back) {
  const tasks<> list = configured("back", {.tries_max = 1});
  const future<void> done = list.run("task");
  const promise<void> never;
  task_worker first = start_hanging(list, never);
  EXPECT_FALSE(first.stop_within({})) << "a worker that stops gives its task back";
  const auto closing = connect();
  const task_worker second = start_hanging({closing, "back"}, never);
  closing->finish_work({});
  const task_worker last =
      list.work([](const auto&) { return absl::OkStatus(); }, {.concurrency = 2});
  ASSERT_TRUE(succeeds(done)) << "a task that was given back twice";
  never.set(absl::OkStatus());
}

TEST_P(worker_drill, an_overdue_task_fails_when_its_worker_stops) {
  const tasks<> list = configured("overdue", {.tries_max = 1, .time_limit = short_time});
  const future<void> done = list.run("task");
  const promise<void> never;
  task_worker worker = start_hanging(list, never);
  context().wait(1 * second);
  worker.stop_within({});
  EXPECT_TRUE(fails(done, kAborted, "time limit")) << "an overdue task";
  never.set(absl::OkStatus());
}

TEST_P(worker_drill, a_worker_that_is_busy_with_a_deleted_list_blocks_no_task) {
  const tasks<> list{session_, "deleted"};
  ASSERT_TRUE(succeeds(list.submit("task")));
  const promise<void> never;
  const task_worker busy = start_hanging(list, never);
  ASSERT_TRUE(succeeds(list.destroy()));
  const task_worker idle = list.work([](const auto&) { return absl::OkStatus(); });
  ASSERT_TRUE(succeeds(list.run("task"))) << "a task beside a worker that is busy";
  never.set(absl::OkStatus());
}

TEST_P(worker_drill, keys_and_times_of_tasks_are_checked) {
  using clock = std::chrono::system_clock;
  const tasks<> list{session_, "options"};
  const auto submit = [this](const tasks<>& to, const task_options& options) {
    return finish(to.submit("task", options)).status();
  };
  const index_t number = value_of(list.submit("task"));
  EXPECT_TRUE(value_of(list.cancel(number))) << "a task that waits is cancelled";
  const task_options timed{.at = clock::time_point::max()};
  actors::session_options with_clock;
  with_clock.time_of_day = [] {
    return clock::time_point{};
  };
  EXPECT_TRUE(is_ok(submit({connect(with_clock), "options"}, timed)));
  const auto listed = value_of(list.list());
  EXPECT_TRUE(listed.size() == 1 && listed[0].stage == task_stage::delayed) << "it is delayed";
  const tasks<> closed{std::make_shared<resources::without_callback_queue>(nullptr), "options"};
  EXPECT_TRUE(is_error(submit(closed, {}), kFailedPrecondition, "closed"));
  const std::string long_key(257, 'k');
  EXPECT_TRUE(is_error(submit(list, {.key = long_key}), kInvalidArgument, "256 bytes"));
  for (const char* key : {"a", "b", "c"})
    EXPECT_TRUE(is_ok(submit(list, {.key = key})));
  const tiny_limits limits;
  EXPECT_TRUE(is_error(submit(list, {.key = "d"}), kResourceExhausted, "keys"));
}

// As after a restart of the cluster: the session is in the log, and its client has given it up.
TEST_P(worker_drill, a_task_that_its_worker_never_starts_goes_to_the_next_one) {
  const tasks<> list = configured("gone", {.tries_max = 1});
  resources::tasks::proto::Work work;
  work.set_confirms(true);
  const std::string op = resources::encode_op<resources::tasks::machine::commands>(work);
  EXPECT_TRUE(is_ok(call(*other_, {"gone", "tasks"}, op, false).status()));
  const future<void> done = list.run("task");
  const task_worker worker = list.work([](const auto&) { return absl::OkStatus(); });
  ASSERT_TRUE(succeeds(worker.ready())) << "the next worker";
  other_->close({});
  ASSERT_TRUE(succeeds(done)) << "a task that its first worker never started";
}

INSTANTIATE_TEST_SUITE_P(seeds, worker_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::worker_test
