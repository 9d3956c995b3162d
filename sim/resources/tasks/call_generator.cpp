// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/resource_type.hpp"

#include "resources/tasks/tasks.hpp"

#include <absl/strings/str_cat.h>

#include <map>
#include <memory>

namespace atomix::sim {
namespace {

using text_tasks = tasks<std::string>;

/// Every client submits tasks and does them. No task that the cluster has accepted may be lost: in
/// the end a worker has done it, or it is in the list of failed tasks.
class tasks_calls final : public calls_of<text_tasks> {
 public:
  using calls_of::calls_of;

  void bind(const std::shared_ptr<invoker>& session) override {
    calls_of::bind(session);
    start_working();
  }
  void unbind() override {
    worker_.stop();
    calls_of::unbind();
  }

  void call(prng& chance) override {
    const std::string task = absl::StrCat(parts().client, " ", ++submitted_);
    const consistency level = draw_level(chance);
    switch (chance.below(has_everything() ? 12 : 8)) {
      case 0:
      case 1:
      case 2:
        return run(task);
      case 3:
        return wait_for(it().counts(level));
      case 4:
        return wait_for(it().failed({}, chance.below(3), level));
      case 8:
        return wait_for(it().retry());
      case 9:
        return wait_for(it().discard());
      case 10:
        return wait_for(it().configure({chance.between(1, 4)}));
      case 11:
        start_working();
        return wait_for(worker_.ready());
      default:
        return submit(task);
    }
  }
  void look() override {
    if (has_everything()) return wait_for(it().counts());
    by().call_began();
    it().failed().then([this](const auto& failed) { check(failed); });
  }

 private:
  void submit(const std::string& task) {
    wait_for(it().submit(task), [this, task](const absl::StatusOr<index_t>& accepted) {
      if (accepted.ok()) accepted_.insert(task);
    });
  }
  void run(const std::string& task) {
    wait_for(it().run(task), [this, task](const absl::Status& done) {
      if (done.ok() && !parts().notes.contains(task))
        by().report("tasks", "the task \"" + task + "\" is reported as done, but no worker did it");
    });
  }
  // Takes some time, and fails at times.
  void start_working() {
    worker_ = it().work([this](const assigned_task<std::string>& task) {
      const std::uint64_t number = ++begun_;
      const auto takes = (task.number.value() % 8) * 40 * millisecond;
      by().after(takes, [this, number, task] { end(number, task); });
      return at_work_[number].get_future();
    });
  }
  void end(std::uint64_t number, const assigned_task<std::string>& task) {
    const auto ended = at_work_.extract(number);
    if (task.tries < 3 && task.number.value() % 5 == 0)
      return ended.mapped().set(absl::UnavailableError("not now"));
    parts().notes.insert(task.content);
    ended.mapped().set(absl::OkStatus());
  }
  void check(const absl::StatusOr<std::vector<failed_task<std::string>>>& failed) {
    if (!failed.ok()) return by().call_ended(failed.status());
    std::set<std::string> known = parts().notes;
    for (const auto& each : *failed)
      known.insert(each.content);
    for (const std::string& task : accepted_) {
      if (!known.contains(task))
        return by().call_ended(absl::UnavailableError("the task \"" + task + "\" is not done yet"));
    }
    by().call_ended(absl::OkStatus());
  }

  std::map<std::uint64_t, promise<void>> at_work_;  // goes after the worker
  std::uint64_t begun_ = 0;
  task_worker worker_;
  std::uint64_t submitted_ = 0;
  std::set<std::string> accepted_;
};

}  // namespace

std::unique_ptr<call_generator> generate_tasks_calls(const generator_parts& parts) {
  return std::make_unique<tasks_calls>(parts);
}

}  // namespace atomix::sim
