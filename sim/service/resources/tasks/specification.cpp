// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/resources/tasks/specified_tasks.hpp"
#include "sim/service/resources/tasks/specified_timetable.hpp"

#include "resources/tasks/machine.hpp"

#include <algorithm>
#include <map>
#include <vector>

namespace atomix::sim {
namespace {

namespace tasks_proto = resources::tasks::proto;
using tasks_machine = resources::tasks::machine;

// Has no checker model, because a history does not record which worker gets a task.
class tasks_specification final
    : public specification_of<tasks_specification, tasks_machine, checker_model::none> {
 public:
  specified_answer command(session_id from, std::string_view operation) override {
    if (!specified_tasks::exists_in(version(), operation))
      return refused(absl::StatusCode::kInvalidArgument);
    specified_answer answer = specification_of::command(from, operation);
    if (std::exchange(has_new_work_, false)) assign();
    return answer;
  }
  void end_sessions(const std::set<session_id>& sessions) override {
    const auto has_ended = [&](const auto& each) {
      return sessions.contains(each.session);
    };
    std::map<std::pair<session_id, std::uint64_t>, number> offered;
    for (const worker& w : workers_) {
      if (is_revoked(w.session) && w.owns && !w.has_started)
        offered[{w.session, w.listener}] = w.task;
    }
    std::erase_if(
        workers_, [&](const worker& w) { return is_revoked(w.session) && !w.has_started; });
    for (const auto& [who, n] : offered)
      give_back(n);
    std::map<number, bool, std::greater<>> left;  // whether each was started
    for (const worker& w : workers_)
      if (w.owns && has_ended(w)) left[w.task] = w.has_started;
    std::erase_if(workers_, has_ended);
    for (const session_id session : sessions)
      failures_.erase(session);
    for (auto& [n, t] : tasks_)
      std::erase_if(t.waiters, [&](const waiter& w) { return w.request != 0 && has_ended(w); });
    for (const auto& [n, has_started] : left)
      has_started ? fail(n, "The worker's session ended.", 0) : give_back(n);
    assign();
  }
  void remove() override {
    for (const auto& [n, t] : tasks_)
      report(n, "The list of tasks was deleted.");
    for (const auto& [session, event] : specified_tasks::dismissals_of(workers_))
      tell(session, event);
  }
  [[nodiscard]] std::optional<log_time> next_deadline() const override {
    return earliest(deadlines_, [](const auto& each) { return each.second; });
  }
  [[nodiscard]] std::optional<std::uint64_t> awaited_time_of_day() const override {
    return timetable_.awaited(tasks_);
  }
  void tell_time_of_day(std::uint64_t ms) override {
    for (const number n : timetable_.tell(tasks_, ms, version()))
      start_over(n);
    assign();
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    if (version() == 0) return encoded(tasks_proto::GetCounts{}, tasks_proto::GetFailed{});
    return encoded(tasks_proto::GetCounts{}, tasks_proto::List{}, tasks_proto::ListScheduled{});
  }

 private:
  friend specification_of;
  using undo = resources::
      op_list<tasks_proto::StopWork, tasks_proto::Finish, tasks_proto::Retry, tasks_proto::Discard>;
  using undo_since_1 =
      resources::op_list<tasks_proto::Started, tasks_proto::Cancel, tasks_proto::CancelKey>;
  using number = std::uint64_t;
  using waiter = specified_tasks::waiter;
  static constexpr auto yes = yes_or_no<tasks_proto::Answer>;
  static constexpr const char* too_slow = "The try exceeded its time limit.";
  static constexpr number any_worker = 0;  // its deadline lets the first retry go to any worker

  using worker = specified_tasks::worker;
  using some_worker = std::vector<worker>::iterator;

  // --- Commands
  specified_answer apply(session_id from, const tasks_proto::Submit& m) {
    return apply(from, specified_tasks::plan_of(m));
  }
  specified_answer apply(session_id from, const tasks_proto::Schedule& m) {
    return apply(from, specified_tasks::plan_of(m, version() >= 2));
  }
  specified_answer apply(session_id from, const tasks_proto::Plan& m) {
    if (m.key().size() > 256) return refused(absl::StatusCode::kInvalidArgument);
    const number request = index().value();
    const number n = m.key().empty() ? request : keys_.try_emplace(m.key(), request).first->second;
    tasks_proto::Submitted reply;
    reply.set_task(n);
    if (n == request) {
      tasks_[n] = {.content = m.content(), .key = m.key(), .may_have_begun = version() < 2};
      tasks_[n].next_ms = m.at_ms();
      tasks_[n].every_ms = m.every_ms();
      reply.set_is_scheduled(tasks_[n].is_scheduled());
      has_new_work_ = m.delay_ms() == 0;
      has_new_work_ ? release(n) : delay(n, m.delay_ms());
    } else if (version() >= 2) {
      *reply.mutable_known() = specified_tasks::state_of(tasks_, n);
    }
    const waiter w{from, n == request ? 0 : request};
    if (m.reports() && !tasks_.contains(n)) {
      report_to(w, n, std::nullopt);
    } else if (m.reports() && tasks_[n].at == tasks_proto::FAILED) {
      report_to(w, n, tasks_[n].reason);
    } else if (m.reports()) {
      tasks_[n].waiters.push_back(w);
    }
    return with(reply);
  }
  specified_answer apply(session_id from, const tasks_proto::Replace& m) {
    if (m.key().empty()) return refused(absl::StatusCode::kInvalidArgument);
    const number n = keys_.contains(m.key()) ? keys_[m.key()] : 0;
    const bool both_repeat = m.every_ms() != 0 && tasks_.contains(n) && tasks_[n].every_ms != 0;
    if (n != 0 && !(both_repeat && timetable_.replace(tasks_[n], m))) {
      if (cancel(n) && std::exchange(has_new_work_, false)) assign();
      keys_.erase(m.key());
      deadlines_.erase(n);
    }
    return apply(from, specified_tasks::plan_of(m));
  }
  specified_answer apply(session_id from, const tasks_proto::Work& m) {
    has_new_work_ = find(from, m.listener()) == workers_.end();
    if (has_new_work_) workers_.push_back({from, m.listener(), m.confirms() && version() >= 1});
    return {};
  }
  specified_answer apply(session_id from, const tasks_proto::StopWork& m) {
    const auto w = find(from, m.listener());
    if (w == workers_.end()) return {};
    has_new_work_ = true;
    if (w->owns) w->is_overdue ? fail_try(*w, too_slow) : give_back(w->task);
    workers_.erase(w);
    return {};
  }
  specified_answer apply(session_id from, const tasks_proto::Started& m) {
    const auto w = find(from, m.listener());
    if (w == workers_.end() || !w->owns || w->task != m.task() || w->has_started) return yes(false);
    start(*w);
    return yes(true);
  }
  specified_answer apply(session_id from, const tasks_proto::Finish& m) {
    const auto w = find(from, m.listener());
    if (w == workers_.end() || !w->has_started || w->task != m.task()) return yes(false);
    const worker was = *w;
    has_new_work_ = true;
    make_idle(w);
    if (!was.owns) return yes(false);
    if (was.is_overdue || m.failed()) {
      fail_try(was, was.is_overdue ? too_slow : m.reason().substr(0, 1024));
      return yes(true);
    }
    const std::string key = tasks_[was.task].key;
    failures_.erase(from);
    report(was.task, std::nullopt);
    tasks_[was.task].reason.clear();
    end_run(was.task);
    if (!tasks_.contains(was.task) && !key.empty() && config_.now().key_lifetime_ms() != 0) {
      keys_[key] = was.task;
      deadlines_[was.task] = later(now(), config_.now().key_lifetime_ms());
    }
    return yes(true);
  }
  specified_answer apply(session_id, const tasks_proto::Rewind& m) {
    tasks_proto::Count moved;
    moved.set_tasks(timetable_.rewind(tasks_, m.now_ms()));
    return with(moved);
  }
  specified_answer apply(session_id, const tasks_proto::Cancel& m) { return yes(cancel(m.task())); }
  specified_answer apply(session_id, const tasks_proto::CancelKey& m) {
    return yes(keys_.contains(m.key()) && cancel(keys_[m.key()]));
  }
  bool cancel(number n) {
    if (!tasks_.contains(n)) return false;
    if (const auto w = owner_of(n); w != workers_.end()) {
      w->owns = false;
      if (w->has_started && !w->is_overdue) tell(w->session, revocation_of(*w, true));
      if (!w->has_started) make_idle(w);
    }
    report(n, "The task was cancelled.");
    forget(n);
    return has_new_work_ = true;
  }
  specified_answer apply(session_id from, const tasks_proto::Configure& m) {
    tasks_proto::Reconfigure same;
    same.set_tries_max(m.tries_max());
    same.set_only_first(true);
    return apply(from, same);
  }
  specified_answer apply(session_id, const tasks_proto::Reconfigure& m) {
    config_.change(m);
    return with(config_.reply_in(version()));
  }
  specified_answer apply(session_id, const tasks_proto::Retry& m) {
    has_new_work_ = true;
    return with_failed(m, [this](number n) { start_over(n); });
  }
  specified_answer apply(session_id, const tasks_proto::Discard& m) {
    return with_failed(m, [this](number n) { end_run(n); });
  }
  template <class Operation>
  specified_answer with_failed(const Operation& m, const std::function<void(number)>& act) {
    const std::vector<number> all = specified_tasks::failed_among(tasks_, m);
    std::ranges::for_each(all, act);
    tasks_proto::Count reply;
    reply.set_tasks(all.size());
    return with(reply);
  }

  // --- Queries
  [[nodiscard]] specified_answer ask(const tasks_proto::GetCounts&) const {
    return with(specified_tasks::counts_of(tasks_, workers_.size()));
  }
  [[nodiscard]] specified_answer ask(const tasks_proto::GetFailed& m) const {
    return with(specified_tasks::page_of<tasks_proto::Failed>(tasks_, m.after(), m.limit()));
  }
  [[nodiscard]] specified_answer ask(const tasks_proto::List& m) const {
    if (version() == 0) return refused(absl::StatusCode::kInvalidArgument);
    return with(specified_tasks::page_of<tasks_proto::Tasks>(tasks_, m.after(), m.limit()));
  }
  [[nodiscard]] specified_answer ask(const tasks_proto::ListScheduled& m) const {
    if (version() < 2) return refused(absl::StatusCode::kInvalidArgument);
    return with(specified_tasks::scheduled_page_of(tasks_, m.after(), m.limit()));
  }

  // --- Time
  void expire() override {
    std::set<std::pair<log_time, number>> all_due;
    for (const auto& [n, at] : deadlines_)
      if (at <= now()) all_due.emplace(at, n);
    for (const auto& [at, n] : all_due) {
      if (!deadlines_.contains(n) || deadlines_[n] != at) continue;
      deadlines_.erase(n);
      on_deadline(n);
      assign();
    }
  }
  void on_deadline(number n) {
    const auto w = owner_of(n);
    if (n == any_worker) {
      give(*std::ranges::find(workers_, 0U, &worker::task), *retries_.begin());
    } else if (!tasks_.contains(n)) {
      std::erase_if(keys_, [n](const auto& each) { return each.second == n; });
    } else if (w == workers_.end()) {
      tasks_[n].is_released ? put_first(n) : release(n);
    } else if (std::exchange(w->is_overdue, true)) {
      w->owns = false;
      fail_try(*w, too_slow);
    } else {
      tell(w->session, revocation_of(*w, false));
      deadlines_[n] = later(now(), 5'000);
    }
  }
  void delay(number n, std::uint64_t ms) {
    tasks_[n].at = tasks_proto::DELAYED;
    deadlines_[n] = later(now(), ms);
  }
  void release(number n) {
    tasks_[n].is_released = true;
    tasks_[n].at = tasks_proto::DELAYED;
    if (!tasks_[n].is_scheduled()) start_over(n);
  }
  void start_over(number n) {
    tasks_[n].tries = 0;
    tasks_[n].at = tasks_proto::WAITING;
    waiting_.push_back(n);
  }

  // --- Workers
  // Retries go to the sessions with the fewest failures in a row. Then the first task that waits
  // goes to the first worker that is idle.
  void assign() {
    std::set<std::uint64_t> failures;
    for (const worker& w : workers_)
      failures.insert(failures_[w.session]);
    for (worker& w : workers_) {
      if (w.task != 0 || retries_.empty()) continue;
      if (config_.longest_pause_ms() != 0 && failures_[w.session] != *failures.begin()) continue;
      give(w, *retries_.begin());
      deadlines_.erase(any_worker);
    }
    for (worker& w : workers_)
      if (w.task == 0 && !waiting_.empty()) give(w, waiting_.front());
    if (retries_.empty() || !std::ranges::contains(workers_, 0U, &worker::task)) {
      deadlines_.erase(any_worker);
    } else {
      deadlines_.try_emplace(any_worker, later(now(), config_.longest_pause_ms()));
    }
  }
  void give(worker& w, number n) {
    retries_.erase(n);
    std::erase(waiting_, n);
    tasks_[n].at = tasks_proto::ASSIGNED;
    w = {w.session, w.listener, w.confirms, n, true};
    ++tasks_[n].tries;
    tell(w.session, specified_tasks::assignment_of(w, tasks_[n]));
    if (!w.confirms) start(w);
  }
  void start(worker& w) {
    w.has_started = tasks_[w.task].may_have_begun = true;
    tasks_[w.task].owes_run = false;
    if (config_.now().time_limit_ms() != 0)
      deadlines_[w.task] = later(now(), config_.now().time_limit_ms());
  }
  // Moves the worker to the end of the list, so that the one that was idle longest is first.
  void make_idle(some_worker w) {
    const worker idle{w->session, w->listener, w->confirms};
    workers_.erase(w);
    workers_.push_back(idle);
  }
  [[nodiscard]] some_worker find(session_id session, std::uint64_t listener) {
    return std::ranges::find_if(
        workers_, [&](const worker& w) { return w.session == session && w.listener == listener; });
  }
  [[nodiscard]] some_worker owner_of(number n) {
    return std::ranges::find_if(workers_, [n](const worker& w) { return w.owns && w.task == n; });
  }

  // --- Ends of tries and of tasks
  void put_first(number n) {
    deadlines_.erase(n);
    tasks_[n].at = tasks_proto::WAITING;
    if (version() >= 1 && tasks_[n].tries > 0) {
      retries_.insert(n);
    } else {
      waiting_.insert(waiting_.begin(), n);
    }
  }
  void give_back(number n) {
    --tasks_[n].tries;
    put_first(n);
  }
  void fail_try(const worker& w, const std::string& reason) {
    if (version() == 0) return fail(w.task, reason, 0);
    ++failures_[w.session];
    fail(w.task, reason, config_.pause_ms_after(tasks_[w.task].tries));
  }
  void fail(number n, const std::string& reason, std::uint64_t pause_ms) {
    tasks_[n].reason = reason;
    if (tasks_[n].tries < config_.now().tries_max())
      return pause_ms == 0 ? put_first(n) : delay(n, pause_ms);
    deadlines_.erase(n);
    tasks_[n].at = tasks_proto::FAILED;
    report(n, reason);
    if (tasks_[n].every_ms != 0 && tasks_[n].owes_run) start_over(n);
  }
  void end_run(number n) {
    if (tasks_[n].every_ms == 0) return forget(n);
    deadlines_.erase(n);
    tasks_[n].tries = 0;
    tasks_[n].at = tasks_proto::DELAYED;
    if (tasks_[n].owes_run) start_over(n);
  }
  void forget(number n) {
    keys_.erase(tasks_[n].key);
    deadlines_.erase(n);
    retries_.erase(n);
    std::erase(waiting_, n);
    tasks_.erase(n);
  }
  void report(number n, const std::optional<std::string>& failure) {
    for (const waiter& w : std::exchange(tasks_[n].waiters, {}))
      report_to(w, n, failure);
  }
  void report_to(const waiter& w, number n, const std::optional<std::string>& failure) {
    tell(w.session, specified_tasks::end_for(w, tasks_, n, failure));
  }

  specified_tasks::by_number tasks_;
  std::vector<number> waiting_;  // the waiting tasks, in order
  std::set<number> retries_;
  std::vector<worker> workers_;  // the idle ones in the order in which they became idle
  std::map<session_id, std::uint64_t> failures_;  // consecutive failures of each session
  std::map<std::string, number> keys_;
  std::map<number, log_time> deadlines_;  // the end of a delay, a pause, a try or a key's lifetime
  specified_tasks::configuration config_;
  specified_tasks::timetable timetable_;
  bool has_new_work_ = false;  // after other commands, such as `Reconfigure`, held retries stay
};

}  // namespace

std::unique_ptr<specification> specify_tasks() {
  return std::make_unique<tasks_specification>();
}

}  // namespace atomix::sim
