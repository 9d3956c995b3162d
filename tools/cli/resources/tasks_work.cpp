// SPDX-License-Identifier: Apache-2.0
//
//   running --grace over, time limit, cancelled--> SIGTERM --2 s--> SIGKILL
//      '----------------------- session ended -----------------------^
#include "tools/cli/resources/tasks_work.hpp"

#include "actors/config/quantities.hpp"

#include "resources/tasks/tasks.hpp"

#include <absl/strings/str_cat.h>
#include <absl/time/time.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <mutex>
#include <utility>

#include "tools/cli/jobs/command_keeper.hpp"
#include "tools/cli/os/process_tree.hpp"
#include "tools/cli/service_end.hpp"

namespace atomix::tools {
namespace {

constexpr std::uint64_t commands_at_once_max = 256;
// The time from SIGTERM to SIGKILL. It is less than the cluster waits for a try that has exceeded
// its limit.
constexpr std::chrono::seconds term_to_kill{2};

struct task_run {
  assigned_task<std::string> task;
  promise<void> done;
  std::optional<std::chrono::steady_clock::time_point> terminated_at = {};
  bool is_killed = false;

  void give_back() const { done.set(absl::CancelledError("The worker stops.")); }
};

// Brings tasks from the thread of callbacks to the main one.
class task_inbox {
 public:
  void add(const task_run& run) {
    std::unique_lock lock{mutex_};
    if (is_closed_) {
      lock.unlock();
      return run.give_back();
    }
    runs_.push_back(run);
    news_.ring();
  }
  [[nodiscard]] std::vector<task_run> take() {
    const std::lock_guard lock{mutex_};
    return std::exchange(runs_, {});
  }
  void close() {
    const std::lock_guard lock{mutex_};
    is_closed_ = true;
  }
  /// Records that the cluster no longer accepts this worker.
  void refuse() {
    is_refused_ = true;
    news_.ring();
  }
  [[nodiscard]] bool is_refused() const { return is_refused_; }
  [[nodiscard]] const bell& news() const { return news_; }

 private:
  bell news_;
  std::atomic<bool> is_refused_ = false;
  std::mutex mutex_;  // guards all below
  std::vector<task_run> runs_;
  bool is_closed_ = false;
};

class command_worker {
 public:
  explicit command_worker(const work_arguments& a)
      : a_(a),
        keepers_(command_keeper::start(a.command, a.concurrency, a.session_timeout / 2)),
        runs_(keepers_.size()) {}

  int run() {
    return with_client(a_, signals_, [this](const client& c) { return work(c); });
  }

 private:
  using steady = std::chrono::steady_clock;

  int work(const client& c) {
    const auto accept = [inbox = inbox_](const assigned_task<std::string>& task) {
      const task_run run{task, {}};
      task.revoked.then([inbox](const absl::Status&) { inbox->news().ring(); });
      inbox->add(run);
      return run.done.get_future();
    };
    worker_ = c.get<tasks<>>(a_.name).work(accept, {.concurrency = a_.concurrency});
    const absl::Status ready = await(worker_.ready(), a_.timeout);
    if (ready.ok()) say("waiting for tasks; Ctrl-C ends it.");
    if (ready.ok()) stop_if_refused(c, worker_, [inbox = inbox_] { inbox->refuse(); });
    if (!ready.ok()) stop();
    while (turn())
      wait();
    return ready.ok() ? exit_code_ : show(a_, ready);
  }

  // Runs one turn of the loop. Returns false when all work has ended.
  bool turn() {
    inbox_->news().clear();
    // Signals come first, because one that went to the whole group may be why a command has ended.
    while (signals_.take())
      on_signal();
    if (inbox_->is_refused()) {
      exit_code_ = exit_failed;
      stop();
    }
    for (std::size_t i = 0; i < runs_.size(); ++i)
      watch(*keepers_[i], runs_[i]);
    for (const task_run& run : inbox_->take())
      begin(run);
    if (!stops_ || is_busy()) return true;
    for (const task_run& run : inbox_->take())
      run.give_back();
    return false;
  }

  void wait() const {
    std::vector<int> files{signals_.fd(), inbox_->news().fd()};
    for (std::size_t i = 0; i < runs_.size(); ++i)
      if (runs_[i]) files.push_back(keepers_[i]->fd());
    const auto soon = std::min(keepers_.front()->poll_interval(), std::chrono::milliseconds{250});
    wait_for_any(files, is_busy() ? std::optional{soon} : std::nullopt);
  }

  void on_signal() {
    is_grace_cut_ = signalled_at_.has_value();
    if (!signalled_at_) signalled_at_ = steady::now();
    stop();
    if (is_busy() && !is_grace_cut_) {
      say("Running tasks have " + format_duration(a_.grace)
          + " to finish; another signal ends them now.");
    }
  }

  void stop() {
    stops_ = true;
    worker_.stop();
    inbox_->close();
  }

  // The worker has as many tasks at once as there are keepers, so one is free.
  void begin(const task_run& run) {
    if (stops_) return run.give_back();
    const auto free = std::ranges::find_if(runs_, [](const auto& each) { return !each; });
    const absl::Status begun =
        keepers_.at(static_cast<std::size_t>(free - runs_.begin()))
            ->begin(
                {absl::StrCat("ATOMIX_TASK=", run.task.number.value()),
                 absl::StrCat("ATOMIX_TRY=", run.task.tries),
                 "ATOMIX_OCCURRENCE="
                     + (run.task.occurrence ? time_text(*run.task.occurrence) : "")},
                run.task.content);
    if (++begun_ == a_.count) stop();
    if (!begun.ok()) return end(run, begun);
    *free = run;
  }

  void watch(command_keeper& keeper, std::optional<task_run>& place) {
    if (!place) return;
    const std::optional<absl::Status> how = keeper.poll();
    if (!how) return interrupt_if_due(keeper, *place);
    if (keeper.is_gone()) {
      command_keeper::kill_orphans(keepers_, earlier_children_);
      exit_code_ = exit_failed;
      stop();
    }
    end(*place, *how);
    place.reset();
  }

  void interrupt_if_due(const command_keeper& keeper, task_run& run) const {
    using std::chrono::duration_cast;
    const auto now = steady::now();
    const absl::Status revoked = revocation_of(run);
    const bool is_grace_over =
        signalled_at_
        && (is_grace_cut_
            || duration_cast<std::chrono::milliseconds>(now - *signalled_at_) >= a_.grace);
    if (run.is_killed || (revoked.ok() && !is_grace_over)) return;
    run.is_killed =
        absl::IsAborted(revoked) || now - run.terminated_at.value_or(now) >= term_to_kill;
    if (run.is_killed) return keeper.signal(SIGKILL);
    if (run.terminated_at) return;
    run.terminated_at = now;
    keeper.signal(SIGTERM);
  }

  void end(const task_run& run, const absl::Status& how) const {
    const absl::Status revoked = revocation_of(run);
    const std::string task = absl::StrCat("Task ", run.task.number.value());
    if (absl::IsPermissionDenied(revoked) || (!how.ok() && revoked.ok() && signalled_at_)) {
      say(task + " is given back.");
      return run.give_back();
    }
    if (!how.ok() || !revoked.ok()) {
      const std::string why{(revoked.ok() ? how : revoked).message()};
      say(absl::StrCat(task, " failed (", why, "), try ", run.task.tries, "."));
    }
    run.done.set(how);
  }

  [[nodiscard]] static absl::Status revocation_of(const task_run& run) {
    return run.task.revoked.is_ready() ? run.task.revoked.get() : absl::OkStatus();
  }
  [[nodiscard]] bool is_busy() const {
    return std::ranges::any_of(runs_, [](const auto& each) { return each.has_value(); });
  }

  const work_arguments& a_;
  const stop_signals signals_;  // before the keepers, which inherit the blocked signals
  // A shell that has called `exec` for this program leaves its background processes to it.
  const std::vector<pid_t> earlier_children_ = own_children();
  const command_keeper::list keepers_;
  std::vector<std::optional<task_run>> runs_;  // the current run of each keeper
  const std::shared_ptr<task_inbox> inbox_ = std::make_shared<task_inbox>();
  task_worker worker_;
  std::uint64_t begun_ = 0;
  bool stops_ = false;
  std::optional<steady::time_point> signalled_at_;
  bool is_grace_cut_ = false;
  int exit_code_ = exit_ok;
};

}  // namespace

std::string time_text(std::chrono::system_clock::time_point time) {
  if (time == std::chrono::system_clock::time_point::max()) return "never";
  return absl::FormatTime("%Y-%m-%dT%H:%M:%E*SZ", absl::FromChrono(time), absl::UTCTimeZone());
}

int work_on_tasks(const work_arguments& a) {
  if (a.concurrency >= 1 && a.concurrency <= commands_at_once_max) return command_worker{a}.run();
  say(absl::StrCat("--concurrency must be from 1 to ", commands_at_once_max, "."));
  return exit_usage;
}

}  // namespace atomix::tools
