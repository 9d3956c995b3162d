// SPDX-License-Identifier: Apache-2.0
// Workers that are broken, hang, stop or never start a task, beside a healthy one: no task fails
// for that. And the options of a task.
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/handle/without_callback_queue.hpp"
#include "resources/tasks/machine.hpp"
#include "resources/tasks/tasks.hpp"

#include "raft/base/limit.hpp"

#include <chrono>
#include <memory>
#include <string>

namespace atomix::sim {
namespace {

class worker_drill {
 public:
  explicit worker_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void work_beside_a_broken_worker() const {
    const tasks<> list = configured("broken", {.tries_max = 2, .pause = short_time});
    const task_worker healthy = list.work([&world = cluster_.context().world](const auto&) {
      const promise<void> done;
      world.after(300 * millisecond, process_id{}, [done] { done.set(absl::OkStatus()); });
      return done.get_future();
    });
    cluster_.value_of("a worker", healthy.ready());
    const task_worker broken = tasks<>{other_, "broken"}.work(
        [](const auto&) { return absl::NotFoundError("no such program"); });
    cluster_.value_of("a broken worker", broken.ready());
    for (const future<void>& done : {list.run("1"), list.run("2"), list.run("3")})
      cluster_.value_of("a task beside a broken worker", done);
  }

  void fail_with_a_huge_text() const {
    const tasks<> list = configured("huge", {.tries_max = 2, .pause = short_time});
    const task_worker worker = list.work([](const assigned_task<std::string>& task) {
      return task.tries == 1 ? absl::InternalError(std::string(5U << 20U, 'e')) : absl::OkStatus();
    });
    const sim_time began = cluster_.context().world.now();
    cluster_.value_of("a task after a huge error text", list.run("task"));
    cluster_.expect("a retry waits", cluster_.context().world.now() - began >= 80 * millisecond);
  }

  void exceed_the_time_limit() const {
    const tasks<> list = configured("slow", {.tries_max = 1, .time_limit = short_time});
    const promise<void> never;
    const promise<void> revoked;
    const task_worker worker = list.work([never, revoked](const assigned_task<std::string>& task) {
      task.revoked.then([revoked](const absl::Status& why) { revoked.set(why); });
      return never.get_future();
    });
    const absl::Status ended = cluster_.finish(list.run("task"));
    cluster_.expect_error("a task that hangs", ended, absl::StatusCode::kAborted, "time limit");
    const absl::Status told = cluster_.finish(revoked.get_future());
    cluster_.expect_error("its handler", told, absl::StatusCode::kDeadlineExceeded, "time limit");
    never.set(absl::OkStatus());
  }

  /// Without a grace period, which would block the thread.
  void give_tasks_back() const {
    const tasks<> list = configured("back", {.tries_max = 1});
    const future<void> done = list.run("task");
    const promise<void> never;
    task_worker first = start_hanging(list, never);
    cluster_.expect("a worker that stops gives its task back", !first.stop_within({}));
    const auto closing = cluster_.connect();
    const task_worker second = start_hanging({closing, "back"}, never);
    closing->finish_work({});
    const task_worker last =
        list.work([](const auto&) { return absl::OkStatus(); }, {.concurrency = 2});
    cluster_.value_of("a task that was given back twice", done);
    never.set(absl::OkStatus());
  }

  void stop_when_overdue() const {
    const tasks<> list = configured("overdue", {.tries_max = 1, .time_limit = short_time});
    const future<void> done = list.run("task");
    const promise<void> never;
    task_worker worker = start_hanging(list, never);
    cluster_.context().wait(1 * second);
    worker.stop_within({});
    cluster_.expect_error(
        "an overdue task", cluster_.finish(done), absl::StatusCode::kAborted, "time limit");
    never.set(absl::OkStatus());
  }

  void outlive_the_list() const {
    const tasks<> list{session_, "deleted"};
    cluster_.value_of("submit", list.submit("task"));
    const promise<void> never;
    const task_worker busy = start_hanging(list, never);
    cluster_.value_of("delete", list.destroy());
    const task_worker idle = list.work([](const auto&) { return absl::OkStatus(); });
    cluster_.value_of("a task beside a worker that is busy", list.run("task"));
    never.set(absl::OkStatus());
  }

  void submit_with_options() const {
    using enum absl::StatusCode;
    using clock = std::chrono::system_clock;
    const tasks<> list{session_, "options"};
    const auto submit = [this](const tasks<>& to, const task_options& options) {
      return cluster_.finish(to.submit("task", options)).status();
    };
    const index_t number = cluster_.value_of("submit", list.submit("task"));
    cluster_.expect(
        "a task that waits is cancelled", cluster_.value_of("cancel", list.cancel(number)));
    const task_options timed{.at = clock::time_point{} + std::chrono::hours{1}};
    const tasks<> wrapped{std::make_shared<resources::without_callback_queue>(session_), "options"};
    cluster_.expect_error("a time", submit(wrapped, timed), kFailedPrecondition, "time of day");
    actors::session_options with_clock;
    with_clock.time_of_day = [] {
      return clock::time_point{};
    };
    cluster_.expect_ok("a time", submit({cluster_.connect(with_clock), "options"}, timed));
    const auto listed = cluster_.value_of("list", list.list());
    cluster_.expect("it is delayed", listed.size() == 1 && listed[0].stage == task_stage::delayed);
    const tasks<> closed{std::make_shared<resources::without_callback_queue>(nullptr), "options"};
    cluster_.expect_error("no session", submit(closed, {}), kFailedPrecondition, "closed");
    const std::string long_key(257, 'k');
    cluster_.expect_error("a key", submit(list, {.key = long_key}), kInvalidArgument, "256 bytes");
    for (const char* key : {"a", "b", "c"})
      cluster_.expect_ok("a key", submit(list, {.key = key}));
    const tiny_limits limits;
    cluster_.expect_error("a key", submit(list, {.key = "d"}), kResourceExhausted, "keys");
  }

  /// As after a restart of the cluster: the session is in the log, and its client has given it up.
  void assign_to_a_worker_that_is_gone() const {
    const tasks<> list = configured("gone", {.tries_max = 1});
    resources::tasks::proto::Work work;
    work.set_confirms(true);
    const std::string op = resources::encode_op<resources::tasks::machine::commands>(work);
    cluster_.expect_ok("a worker", cluster_.call(*other_, {"gone", "tasks"}, op, false).status());
    const future<void> done = list.run("task");
    const task_worker worker = list.work([](const auto&) { return absl::OkStatus(); });
    cluster_.value_of("the next worker", worker.ready());
    other_->close({});
    cluster_.value_of("a task that its first worker never started", done);
  }

 private:
  static constexpr std::chrono::milliseconds short_time{100};

  [[nodiscard]] tasks<> configured(const std::string& name, const tasks_config& config) const {
    tasks<> list{session_, name};
    cluster_.value_of("configure", list.configure(config));
    return list;
  }

  /// Returns when its handler has a task, which ends with `end`.
  [[nodiscard]] task_worker start_hanging(const tasks<>& list, const promise<void>& end) const {
    const promise<void> started;
    task_worker worker = list.work([started, end](const auto&) {
      started.set(absl::OkStatus());
      return end.get_future();
    });
    cluster_.value_of("the start of a task", started.get_future());
    return worker;
  }

  drill_cluster& cluster_;
  const std::shared_ptr<actors::session> session_ = cluster_.connect();
  const std::shared_ptr<actors::session> other_ = cluster_.connect();
};

}  // namespace

void run_worker_drill(drill_cluster& cluster) {
  const worker_drill drill{cluster};
  drill.work_beside_a_broken_worker();
  drill.fail_with_a_huge_text();
  drill.exceed_the_time_limit();
  drill.give_tasks_back();
  drill.stop_when_overdue();
  drill.outlive_the_list();
  drill.submit_with_options();
  drill.assign_to_a_worker_that_is_gone();
}

}  // namespace atomix::sim
