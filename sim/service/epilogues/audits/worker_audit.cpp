// SPDX-License-Identifier: Apache-2.0
// Workers: the tasks that are assigned are those whose handlers run and are not revoked. A task
// that is given back, or done, uses no further try.
#include "sim/service/epilogues/audits/audit_subject.hpp"

#include "resources/tasks/tasks.hpp"

#include <algorithm>
#include <list>
#include <set>

namespace atomix::sim {
namespace {

class worker_audit final : public audit_subject {
 public:
  using audit_subject::audit_subject;

  void act(audit_client& client, prng& rng) override {
    const auto active = std::ranges::find_if(
        workers_, [&](const worker& each) { return &each.by == &client && each.is_active(); });
    if (active == workers_.end()) return start(client, rng.between(1, 2));
    const std::uint64_t what = rng.below(10);
    if (what < 2) return stop(*active, what == 0);
    if (what < 6 || tries_.empty()) return static_cast<void>(truth_.submit(ended_sessions_));
    const auto one =
        std::next(tries_.begin(), static_cast<std::ptrdiff_t>(rng.below(tries_.size())));
    if (what < 8) return finish(one);
    cancelled_.insert(one->task.number);
    static_cast<void>(truth_.cancel(one->task.number));
  }

  void destroy() override { static_cast<void>(truth_.destroy()); }

  void before_close(const audit_client& client) override {
    for (worker& each : workers_)
      if (&each.by == &client) each.is_stopped = each.gives_back = true;
  }

  [[nodiscard]] bool knows_losses(const audit_client& client) const override {
    return std::ranges::all_of(tries_, [&client](const running_try& each) {
      return &each.by.by != &client || each.revoked.value() == 1;
    });
  }

  std::string disagreement() override {
    tries_.remove_if([this](const running_try& each) { return return_if_revoked(each); });
    std::multiset<index_t> assigned;
    for (const auto& each : scene().value_of(truth_.list())) {
      if (each.stage == task_stage::assigned) assigned.insert(each.number);
      // The content of a task is the number of sessions that had ended before it.
      if (each.tries > 1 + ended_sessions() - each.content)
        return absl::StrCat("task ", each.number.value(), " has used ", each.tries, " tries");
      if (const auto by = done_.find(each.number); by != done_.end() && is_sure(*by->second))
        return absl::StrCat("task ", each.number.value(), " is done, but still listed");
    }
    const std::uint64_t registered = scene().value_of(truth_.counts()).workers;
    std::multiset<index_t> running;
    std::uint64_t places = 0;
    for (const running_try& each : tries_) {
      running.insert(each.task.number);
      if (!each.by.is_active()) ++places;
    }
    if (running != assigned)
      return absl::StrCat(assigned.size(), " tasks are assigned, and ", running.size(), " run");
    for (const worker& each : workers_) {
      if (each.is_active()) places += each.concurrency;
      const unsigned most = each.by.has_lacked(access_level::write) ? 1 : 0;
      if (std::string found = each.denied.unless(0, most, each.by, "on_denied"); !found.empty())
        return found;
    }
    if (places == registered) return {};
    return absl::StrCat("the list has ", registered, " workers, and its clients have ", places);
  }

  void end_round(prng& /*rng*/) override {
    ended_sessions_ = ended_sessions();
    done_.clear();
    workers_.remove_if([this](const worker& each) {
      const auto is_its = [&each](const running_try& one) {
        return &one.by == &each;
      };
      return !each.is_active() && std::ranges::none_of(tries_, is_its);
    });
  }

 private:
  using numbered_tasks = tasks<std::uint64_t>;
  struct worker {
    audit_client& by;
    std::size_t concurrency = 1;
    task_worker handle = {};
    notice_count denied = {};
    bool is_stopped = false;
    bool gives_back = false;

    [[nodiscard]] bool is_active() const { return !is_stopped && denied.value() == 0; }
  };
  struct running_try {
    const worker& by;
    assigned_task<std::uint64_t> task;
    promise<void> result = {};
    notice_count revoked = {};
  };

  void start(audit_client& client, std::size_t concurrency) {
    worker& added = workers_.emplace_back(worker{client, concurrency});
    const auto handle = [this, &added](const assigned_task<std::uint64_t>& task) {
      const auto is_its = [&added](const running_try& one) {
        return &one.by == &added;
      };
      const auto running = static_cast<std::size_t>(std::ranges::count_if(tries_, is_its));
      if (added.is_stopped || running >= added.concurrency)
        scene().report("tasks", "a worker that is stopped or busy gets a task");
      const running_try& begun = tries_.emplace_back(running_try{added, task});
      task.revoked.then(begun.revoked);
      return begun.result.get_future();
    };
    added.handle = numbered_tasks{client.session(), truth_.name()}.work(handle, {concurrency});
    added.handle.on_denied(added.denied);
  }

  static void stop(worker& one, bool gives_back) {
    one.is_stopped = true;
    one.gives_back = gives_back;
    gives_back ? static_cast<void>(one.handle.stop_within({})) : one.handle.stop();
  }

  void finish(std::list<running_try>::iterator one) {
    std::list<running_try> taken;
    taken.splice(taken.end(), tries_, one);
    const running_try& ended = *one;
    if (!ended.task.revoked.is_ready()) done_.emplace(ended.task.number, &ended.by.by);
    // A stopped worker gives a task back in this way.
    if (ended.by.is_stopped && ended.task.number.value() % 2 == 0) {
      done_.erase(ended.task.number);
      return ended.result.set(absl::CancelledError());
    }
    ended.result.set(absl::OkStatus());
  }

  [[nodiscard]] bool return_if_revoked(const running_try& one) const {
    if (!one.task.revoked.is_ready()) return false;
    const absl::Status why = one.task.revoked.get();
    const bool is_cancelled = one.by.gives_back || cancelled_.contains(one.task.number);
    if (!absl::IsCancelled(why) || !is_cancelled) {
      scene().check_error(
          one.by.by, "a try", why.ok() ? absl::UnknownError("revoked without an error") : why);
    }
    one.result.set(why);
    return true;
  }

  /// Whether everything that the client has reported has certainly reached the cluster.
  [[nodiscard]] static bool is_sure(const audit_client& client) {
    return client.expiries() == 0 && !client.has_outage()
           && !client.has_lacked(access_level::write);
  }

  /// Returns the number of ended sessions. Each may cost a task one try. An orderly close does not,
  /// if it reaches the cluster.
  [[nodiscard]] std::uint64_t ended_sessions() const {
    std::uint64_t sum = ended_sessions_;
    for (const audit_client* each : scene().clients())
      sum += each->expiries() + (each->is_closed() && each->has_outage() ? 1 : 0);
    return sum;
  }

  const numbered_tasks truth_{auditor(), shared("tasks")};
  std::uint64_t ended_sessions_ = 0;  // before this round
  std::set<index_t> cancelled_;
  std::map<index_t, const audit_client*> done_;  // in this round
  std::list<worker> workers_;
  std::list<running_try> tries_;
};

}  // namespace

const subject_maker audit_workers = make_subject<worker_audit>;

}  // namespace atomix::sim
