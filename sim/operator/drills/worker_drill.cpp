// SPDX-License-Identifier: Apache-2.0
// Workers that are broken, hang or never start a task, beside a healthy one: no task fails for
// that.
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/tasks/machine.hpp"
#include "resources/tasks/tasks.hpp"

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
  drill.assign_to_a_worker_that_is_gone();
}

}  // namespace atomix::sim
