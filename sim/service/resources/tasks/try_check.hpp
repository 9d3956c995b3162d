// SPDX-License-Identifier: Apache-2.0
/// \file Checks the tries that the workers of one client get: each was assigned, and its `revoked`
/// follows the events of the cluster.
#pragma once

#include "sim/service/resources/call_generator.hpp"
#include "sim/service/resources/tasks/task_texts.hpp"

#include <map>
#include <utility>
#include <vector>

namespace atomix::sim {

class try_check {
 public:
  explicit try_check(calling_client& by) : by_(by) {}

  /// Call this for each event, before the workers get it.
  void on_event(const any_message& event) {
    if (const auto* e = message_as<tasks_proto::Assigned>(event))
      assigned_[text_of_all(e->task(), e->tries(), e->content())].push_back(e->listener());
    const auto* e = message_as<tasks_proto::Revoked>(event);
    const auto running = e == nullptr ? running_.end() : running_.find({e->task(), e->listener()});
    if (running == running_.end() || running->second.is_ready()) return;
    const auto code =
        e->is_cancelled() ? absl::StatusCode::kCancelled : absl::StatusCode::kDeadlineExceeded;
    by_.after(0, [&by = by_, revoked = running->second, code] {
      if (!revoked.is_ready() || (revoked.get().code() != code && !absl::IsAborted(revoked.get())))
        by.report("tasks", "a handler is not told why its try was revoked");
    });
  }

  void on_begun(const assigned_task<std::string>& task) {
    const std::string got = text_of_all(task.number, task.tries, task.content);
    const std::vector<std::uint64_t>& workers = assigned_[got];
    if (workers.empty())
      by_.report("tasks", absl::StrCat("a worker got the task ", got, ", which was not assigned"));
    if (workers.size() == 1)
      running_.insert_or_assign({task.number.value(), workers[0]}, task.revoked);
  }

  /// Call this when the handler of `task` has ended.
  void on_ended(const assigned_task<std::string>& task) const {
    if (!task.revoked.is_ready()) by_.report("tasks", "`revoked` is not ready after its try");
  }

 private:
  calling_client& by_;
  // By try: the workers that it was assigned to.
  std::map<std::string, std::vector<std::uint64_t>> assigned_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, future<void>> running_;  // by task and worker
};

}  // namespace atomix::sim
