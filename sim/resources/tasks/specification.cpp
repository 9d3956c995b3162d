// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/machine_operations.hpp"
#include "sim/resources/resource_type.hpp"

#include "resources/tasks/machine.hpp"

#include <algorithm>
#include <vector>

namespace atomix::sim {
namespace {

namespace tasks_proto = resources::tasks::proto;
using tasks_machine = resources::tasks::machine;

// Without a model: which worker gets a task is not in a history.
class tasks_specification final
    : public specification_of<tasks_specification, tasks_machine, checker_model::none> {
 public:
  specified_answer command(session_id from, std::string_view operation) override {
    specified_answer answer = specification_of::command(from, operation);
    assign();
    return answer;
  }
  void end_sessions(const std::set<session_id>& sessions) override {
    std::vector<task> left;
    for (const worker& w : workers_) {
      if (w.task && sessions.contains(w.session)) left.push_back(take(*w.task));
    }
    std::erase_if(workers_, [&](const worker& w) { return sessions.contains(w.session); });
    std::sort(
        left.begin(), left.end(), [](const task& a, const task& b) { return a.number > b.number; });
    for (task& t : left)
      fail(std::move(t), "The worker's session ended.");
    assign();
  }
  void remove() override {
    std::vector<task> all;
    for (const auto* some : {&waiting_, &assigned_, &failed_})
      all.insert(all.end(), some->begin(), some->end());
    std::sort(
        all.begin(), all.end(), [](const task& a, const task& b) { return a.number < b.number; });
    for (const task& t : all)
      report(t, true, "The list of tasks was deleted.");
    std::vector<std::pair<session_id, std::uint64_t>> dismissed;
    dismissed.reserve(workers_.size());
    for (const worker& w : workers_)
      dismissed.emplace_back(w.session, w.listener);
    std::sort(dismissed.begin(), dismissed.end());
    for (const auto& [session, listener] : dismissed) {
      tasks_proto::Dismissed event;
      event.set_listener(listener);
      tell(session, event);
    }
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(tasks_proto::GetCounts{}, tasks_proto::GetFailed{});
  }

 private:
  friend specification_of;
  using undo = resources::
      op_list<tasks_proto::StopWork, tasks_proto::Finish, tasks_proto::Retry, tasks_proto::Discard>;
  static constexpr auto yes = yes_or_no<tasks_proto::Answer>;

  struct task {
    index_t number;
    std::string content;
    session_id submitter;  // none: it does not want to hear of the end
    std::uint64_t tries = 0;
    std::string reason;
  };
  struct worker {
    session_id session;
    std::uint64_t listener = 0;
    std::optional<index_t> task;
  };
  using all_tasks = std::vector<task>;

  // --- Commands
  specified_answer apply(session_id from, const tasks_proto::Submit& m) {
    waiting_.push_back({index(), m.content(), m.reports() ? from : session_id{}, 0, {}});
    tasks_proto::Submitted reply;
    reply.set_task(index().value());
    return with(reply);
  }
  specified_answer apply(session_id from, const tasks_proto::Work& m) {
    if (find(from, m.listener()) == workers_.end()) workers_.push_back({from, m.listener(), {}});
    return {};
  }
  specified_answer apply(session_id from, const tasks_proto::StopWork& m) {
    const auto w = find(from, m.listener());
    if (w == workers_.end()) return {};
    if (w->task) {
      task given_back = take(*w->task);
      --given_back.tries;
      waiting_.insert(waiting_.begin(), given_back);
    }
    workers_.erase(w);
    return {};
  }
  specified_answer apply(session_id from, const tasks_proto::Finish& m) {
    const auto w = find(from, m.listener());
    if (w == workers_.end() || w->task != index_t{m.task()}) return yes(false);
    task done = take(*w->task);
    // The one that has been idle for longest is the first.
    workers_.erase(w);
    workers_.push_back({from, m.listener(), {}});
    if (m.failed()) {
      fail(std::move(done), m.reason());
    } else {
      report(done, false, {});
    }
    return yes(true);
  }
  specified_answer apply(session_id, const tasks_proto::Configure& m) {
    if (!tries_max_) tries_max_ = m.tries_max() == 0 ? tasks_machine::tries_default : m.tries_max();
    tasks_proto::Configuration reply;
    reply.set_tries_max(*tries_max_);
    return with(reply);
  }
  specified_answer apply(session_id, const tasks_proto::Retry& m) {
    all_tasks again = take_failed(m);
    for (task& t : again) {
      t.tries = 0;
      waiting_.push_back(t);
    }
    return count(again.size());
  }
  specified_answer apply(session_id, const tasks_proto::Discard& m) {
    return count(take_failed(m).size());
  }

  // --- Queries
  [[nodiscard]] specified_answer ask(const tasks_proto::GetCounts&) const {
    tasks_proto::Counts reply;
    reply.set_waiting(waiting_.size());
    reply.set_assigned(assigned_.size());
    reply.set_failed(failed_.size());
    reply.set_workers(workers_.size());
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const tasks_proto::GetFailed& m) const {
    tasks_proto::Failed reply;
    for (const task& t : failed_) {
      const auto listed = static_cast<std::uint64_t>(reply.tasks_size());
      if (t.number.value() <= m.after() || (m.limit() != 0 && listed == m.limit())) continue;
      auto& shown = *reply.add_tasks();
      shown.set_task(t.number.value());
      shown.set_content(t.content);
      shown.set_tries(t.tries);
      shown.set_reason(t.reason);
    }
    return with(reply);
  }

  // --- Shared by commands and queries
  // The first task that waits goes to the first worker that is idle.
  void assign() {
    for (worker& w : workers_) {
      if (w.task || waiting_.empty()) continue;
      task next = waiting_.front();
      waiting_.erase(waiting_.begin());
      ++next.tries;
      w.task = next.number;
      send(w, next);
      assigned_.push_back(next);
    }
  }
  void send(const worker& to, const task& t) {
    tasks_proto::Assigned event;
    event.set_task(t.number.value());
    event.set_listener(to.listener);
    event.set_tries(t.tries);
    event.set_content(t.content);
    tell(to.session, event);
  }
  void fail(task t, const std::string& reason) {
    t.reason = reason;
    if (t.tries < tries_max_.value_or(tasks_machine::tries_default)) {
      waiting_.insert(waiting_.begin(), std::move(t));
      return;
    }
    report(t, true, reason);
    t.submitter = {};
    failed_.push_back(std::move(t));
    std::sort(failed_.begin(), failed_.end(), [](const task& a, const task& b) {
      return a.number < b.number;
    });
  }
  void report(const task& t, bool failed, const std::string& reason) {
    if (t.submitter.is_none()) return;
    tasks_proto::Ended event;
    event.set_task(t.number.value());
    event.set_failed(failed);
    event.set_reason(reason);
    tell(t.submitter, event);
  }
  [[nodiscard]] std::vector<worker>::iterator find(session_id session, std::uint64_t listener) {
    return std::find_if(workers_.begin(), workers_.end(), [&](const worker& w) {
      return w.session == session && w.listener == listener;
    });
  }
  /// Out of those that are assigned.
  [[nodiscard]] task take(index_t number) {
    const auto at = std::find_if(
        assigned_.begin(), assigned_.end(), [&](const task& t) { return t.number == number; });
    task taken = *at;
    assigned_.erase(at);
    return taken;
  }
  template <class Operation>
  [[nodiscard]] all_tasks take_failed(const Operation& m) {
    all_tasks taken;
    all_tasks kept;
    for (const task& t : failed_)
      (m.has_task() && t.number.value() != m.task() ? kept : taken).push_back(t);
    failed_ = kept;
    return taken;
  }
  static specified_answer count(std::size_t tasks) {
    tasks_proto::Count reply;
    reply.set_tasks(tasks);
    return with(reply);
  }

  all_tasks waiting_;  // in order
  all_tasks assigned_;
  all_tasks failed_;             // by number
  std::vector<worker> workers_;  // the idle ones in the order in which they became idle
  std::optional<std::uint64_t> tries_max_;
};

}  // namespace

std::unique_ptr<specification> specify_tasks() {
  return std::make_unique<tasks_specification>();
}

}  // namespace atomix::sim
