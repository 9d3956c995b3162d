// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/resources/tasks/task_texts.hpp"
#include "sim/service/resources/tasks/try_check.hpp"
#include "sim/world/engine/time_of_day.hpp"

#include "resources/tasks/machine.hpp"
#include "resources/tasks/submission.hpp"
#include "resources/tasks/tasks.hpp"

#include <absl/strings/str_cat.h>

#include <chrono>
#include <map>
#include <memory>
#include <stdexcept>

namespace atomix::sim {
namespace {

using text_tasks = tasks<std::string>;
using std::chrono_literals::operator""ms;

using resources::tasks::time_of_day_at;

/// Every client submits tasks and works on them. No task that the cluster has accepted may be lost:
/// in the end a worker has done it, or it is in the list of failed tasks.
class tasks_calls final : public calls_of<text_tasks, resources::tasks::machine> {
 public:
  using calls_of::calls_of;

  void bind(const std::shared_ptr<invoker>& session) override {
    calls_of::bind(session);
    start_working();
  }
  // Some workers are created during an outage.
  void next_session() override {
    if (noise().chance(1, 2)) start_working();
  }
  void unbind() override {
    worker_.stop();
    calls_of::unbind();
  }

  void call(prng& rng) override {
    const std::string task = absl::StrCat(parts().client, " ", ++submitted_);
    const freshness level = draw_level(rng);
    const index_t known = noise().chance(2, 3) ? failed_ : newest_;
    const auto number = rng.chance(1, 2) ? std::optional{known} : std::nullopt;
    switch (rng.below(has_everything() ? 21 : 8)) {
      case 0:
      case 1:
      case 2:
        // The wait goes on if the handle is destroyed.
        return run(rng.chance(1, 4) ? another() : it(), task);
      case 3:
        return query<tasks_proto::GetCounts, tasks_proto::Counts>(level).from(it().counts(level));
      case 4:
        return read_failed(number.value_or(index_t{}), rng.below(3), level);
      case 8:
        return command<tasks_proto::Retry, tasks_proto::Count>(number).from(it().retry(number));
      case 9:
        return command<tasks_proto::Discard, tasks_proto::Count>(number).from(it().discard(number));
      case 10:
        return configure(rng.below(4));
      case 11:
        start_working();
        return wait_for(worker_.ready());
      case 7:
      case 12:
        return schedule(rng, task);
      case 13:
        return read_list(number.value_or(index_t{}), rng.below(3), level);
      case 14:
        if (noise().chance(1, 3)) return cancel_key(draw_key(noise()));
        return wait_for(cancel(rng.chance(1, 2) ? newest_ : running_));
      case 15:
      case 16:
        return reconfigure(rng);
      case 17:
      case 18:
      case 19:
        return plan(rng, task);
      case 20:
        if (noise().chance(1, 4)) return rewind(noise().below(3'000));
        return read_scheduled(number.value_or(index_t{}), rng.below(3), level);
      default:
        return submit(task);
    }
  }

  void look() override {
    by().call_began();
    if (has_everything()) {
      return it().counts(consistency::atomic).then([this](const auto& now) { check(now); });
    }
    it().failed().then([this](const auto& failed) { check(failed); });
  }

 private:
  using assignment = assigned_task<std::string>;

  [[nodiscard]] listening observe_events() override {
    return monitor()->observe(
        [this](index_t /*at*/, const any_message& event) { tries_.on_event(event); });
  }

  void submit(const std::string& task) {
    command<tasks_proto::Submit, tasks_proto::Submitted>(task, false)
        .gives<tasks_proto::Submitted>(number_in)
        .from(it().submit(task), [this, task](const absl::StatusOr<index_t>& accepted) {
          if (accepted.ok()) accept(*accepted, task);
        });
  }

  void accept(index_t number, const std::string& task) {
    newest_ = number;
    accepted_.insert(task);
  }

  // All clients use the same few keys. A task with a key has that as its content.
  [[nodiscard]] static std::string draw_key(prng& rng) {
    return rng.chance(1, 2) ? absl::StrCat("key ", rng.below(4)) : "";
  }

  void schedule(prng& rng, const std::string& unique) {
    const std::string key = draw_key(rng);
    const std::string task = key.empty() ? unique : key;
    const bool waits = !key.empty() && rng.chance(1, 2);
    const auto drawn = draw_timeout(rng, 800);
    const task_options options{.delay = key.empty() && drawn == 0ms ? 1ms : drawn, .key = key};
    send(
        command<tasks_proto::Schedule>(task, waits, options.delay, key, 0, 0),
        task,
        waits,
        options);
  }

  // Half of the clients have a clock, and then send only what a cluster without version 2
  // understands.
  void plan(prng& rng, const std::string& unique) {
    const std::string key = draw_key(rng);
    const std::string task = key.empty() ? unique : key;
    const bool waits = rng.chance(1, 3);
    const auto delay = rng.chance(1, 4) ? draw_timeout(rng, 800) : 0ms;
    const std::chrono::milliseconds every{rng.chance(1, 3) ? rng.between(200, 1'500) : 0};
    const std::uint64_t now_ms = time_of_day_ms_at(by().present_time());
    const std::uint64_t at_ms =
        every != 0ms && rng.chance(1, 2) ? 0 : now_ms - 1'000 + rng.below(3'000);
    task_options options{.delay = delay, .key = key, .every = every};
    if (at_ms != 0) options.at = time_of_day_at(at_ms);
    options.replace = !key.empty() && noise().chance(1, 2);
    if (options.replace) {
      auto replacement = command<tasks_proto::Replace>(task, waits, delay, key, at_ms, every);
      return send(std::move(replacement), task, waits, options);
    }
    if (every != 0ms || at_ms <= now_ms || rng.chance(1, 2)) {
      monitor()->show_time_of_day(std::nullopt);
      return send(
          command<tasks_proto::Plan>(task, waits, delay, key, at_ms, every), task, waits, options);
    }
    monitor()->show_time_of_day(time_of_day_at(now_ms));
    const auto both = std::max(delay, std::chrono::milliseconds{at_ms - now_ms});
    send(
        command<tasks_proto::Schedule>(task, waits, both, key, at_ms, delay), task, waits, options);
  }

  void send(expected_call call, const std::string& task, bool waits, const task_options& options) {
    const auto reply = std::make_shared<tasks_proto::Submitted>();
    const auto check = [=, this](const absl::StatusOr<submitted_task>& got) {
      if (got.ok()
          && (as_text(got) != submission_in(*reply) || !has_right_flags(*got, *reply, options)))
        by().report("tasks", "a submission returned " + as_text(got) + " for " + as_text(*reply));
    };
    if (!waits && noise().chance(1, 3))
      return call.gives<tasks_proto::Submitted>(number_in).from(it().submit(task, options));
    call.gives<tasks_proto::Submitted>([reply, waits](const tasks_proto::Submitted& r) {
      *reply = r;
      return waits ? "" : submission_in(r);
    });
    if (!waits) {
      return call.from(it().submit_or_find(task, options), [=, this](const auto& accepted) {
        check(accepted);
        if (accepted.ok()) accept(accepted->number, task);
      });
    }
    call.or_ends_with(end_of_task);
    if (noise().chance(1, 2)) return call.from(it().run(task, options), is_done(task));
    const task_run both = it().run_or_find(task, options);
    wait_for(call.checked(both.ended), is_done(task));
    both.ended.then([check, submitted = both.submitted](const auto&) { submitted.then(check); });
  }

  void read_scheduled(index_t after, std::size_t count, freshness level) {
    query<tasks_proto::ListScheduled, tasks_proto::ScheduledTasks>(level, after, count)
        .from(it().scheduled(after, count, level), [this](const auto& some) {
          if (some.ok() && !some->empty()) newest_ = some->front().number;
        });
  }

  void rewind(std::uint64_t back_ms) {
    const std::uint64_t ms = time_of_day_ms_at(by().present_time()) - back_ms;
    command<tasks_proto::Rewind, tasks_proto::Count>(ms).from(it().rewind(time_of_day_at(ms)));
  }

  [[nodiscard]] future<bool> cancel(index_t number) {
    return command<tasks_proto::Cancel, tasks_proto::Answer>(number).checked(it().cancel(number));
  }

  void cancel_key(const std::string& key) {
    command<tasks_proto::CancelKey, tasks_proto::Answer>(key).from(it().cancel_key(key));
  }

  // Pauses are short, so that tasks which exceed a limit again and again still end in time.
  void reconfigure(prng& rng) {
    const tasks_config c{
        rng.between(1, 4),
        draw_timeout(rng, 200),
        draw_timeout(rng, 600),
        rng.chance(1, 2) ? 0ms : draw_timeout(rng, 300),
        draw_timeout(rng, 3'000)};
    const bool is_first = rng.chance(1, 4);
    const auto maybe = [&](auto value) {
      return is_first || rng.chance(2, 3) ? std::optional{value} : std::nullopt;
    };
    tasks_changes to{
        maybe(c.tries_max),
        maybe(c.pause),
        maybe(c.pause_max),
        maybe(c.time_limit),
        maybe(c.key_lifetime)};
    if (to.time_limit) to.pause_max = c.pause_max;  // the default is a minute
    const auto is_negative = [](const auto& time) {
      return time.value_or(0ms) < 0ms;
    };
    auto call = command<tasks_proto::Reconfigure, tasks_proto::Configuration>(
        to.tries_max, to.pause, to.pause_max, to.time_limit, to.key_lifetime, is_first);
    call.invalid_if(
            std::ranges::any_of(
                std::array{to.pause, to.pause_max, to.time_limit, to.key_lifetime}, is_negative))
        .from(is_first ? it().configure(c) : it().reconfigure(to));
  }

  void read_list(index_t after, std::size_t count, freshness level) {
    query<tasks_proto::List, tasks_proto::Tasks>(level, after, count)
        .from(it().list(after, count, level));
  }

  [[nodiscard]] inspection<void> is_done(const std::string& task) {
    return [this, task](const absl::Status& done) {
      if (done.ok() && !parts().notes.contains(task))
        by().report("tasks", "the task \"" + task + "\" is reported as done, but no worker did it");
      if (is_task_failure(done) && certainty_of(done) == certainty::not_done)
        note_once(task, "not done: ", "begun: ");
    };
  }

  // No handler may see a task whose `run` has ended with not_done. Tasks with keys are exempt,
  // because keys are reused.
  void note_once(const std::string& task, const char* note, const char* opposite) {
    if (task.starts_with("key ")) return;
    parts().notes.insert(note + task);
    if (parts().notes.contains(opposite + task))
      by().report("tasks", "the task \"" + task + "\" is reported as not_done, but a try began");
  }

  void run(const text_tasks& with, const std::string& task) {
    command<tasks_proto::Submit>(task, true)
        .gives<tasks_proto::Submitted>([](const auto&) { return std::string{}; })
        .or_ends_with(end_of_task)
        .from(with.run(task), is_done(task));
  }

  void configure(std::uint64_t tries_max) {
    command<tasks_proto::Configure, tasks_proto::Configuration>(tries_max)
        .invalid_if(tries_max == 0)
        .from(it().configure({tries_max}));
  }

  void read_failed(index_t after, std::size_t count, freshness level) {
    query<tasks_proto::GetFailed, tasks_proto::Failed>(level, after, count)
        .from(it().failed(after, count, level), [this](const auto& some) {
          if (some.ok() && !some->empty()) failed_ = some->front().number;
        });
  }

  // Most workers take some time. The others return at once, and some of their failures are thrown.
  void start_working() {
    const std::uint64_t worker = ++workers_;
    const auto at_once = [this, worker](const assignment& task) {
      check_assignment(worker, task);
      absl::Status how = work_on(task);
      if (!how.ok() && task.tries == 1) throw std::runtime_error{"not now"};
      return how;
    };
    const auto later = [this, worker, of = std::weak_ptr{monitor()}](const assignment& task) {
      check_assignment(worker, task);
      const std::uint64_t number = ++begun_;
      running_ = task.number;
      // Time limits and `cancel` take a task from its worker, which learns of that only later.
      const grant_terms terms{
          .total = has_everything() ? ~0U : 1, .item = absl::StrCat("task ", task.number.value())};
      by().after(duration_of(task), [=, this, held = believe(task.revoked, terms)] {
        end(number, task, of, held);
      });
      return at_work_[number].get_future();
    };
    const worker_options options{.concurrency = noise().chance(1, 4) ? 2U : noise().below(2)};
    const std::uint64_t before = monitor()->now();
    task_worker fresh = command<tasks_proto::Work>(true).made(
        noise().chance(1, 4) ? it().work(at_once, options) : it().work(later, options));
    if (monitor()->now() - before != std::max<std::size_t>(options.concurrency, 1)
        && by().is_connected())
      by().report("tasks", "a worker asks for another number of tasks at once");
    worker_ = std::move(fresh);
  }

  // One try per client may take so long that the cluster stops waiting for it.
  [[nodiscard]] sim_duration duration_of(const assignment& task) {
    if (has_everything() && task.number.value() % 16 == 7 && !std::exchange(has_hung_, true))
      return 5'500 * millisecond;
    return (task.number.value() % 8) * 40 * millisecond;
  }

  void check_assignment(std::uint64_t worker, const assignment& task) {
    if (worker != workers_) by().report("tasks", "a worker that was stopped got a task");
    note_once(task.content, "begun: ", "not done: ");
    tries_.on_begun(task);
  }

  [[nodiscard]] absl::Status work_on(const assignment& task) {
    if (task.tries < 3 && task.number.value() % 5 == 0) return absl::UnavailableError("not now");
    parts().notes.insert(task.content);
    return absl::OkStatus();
  }

  // Every second handler needs the event loop, so it holds its task throughout a stall.
  void end(
      std::uint64_t number,
      const assignment& task,
      const std::weak_ptr<call_monitor>& of,
      const std::shared_ptr<belief>& held) {
    if (number % 2 == 0 && by().is_stalled())
      return by().after(50 * millisecond, [=, this] { end(number, task, of, held); });
    const auto ended = at_work_.extract(number);
    const absl::Status how = work_on(task);
    if (of.lock() != monitor() || by().is_leaving()) return ended.mapped().set(how);
    auto finish = command<tasks_proto::Finish>(task.number, !how.ok(), std::string{how.message()});
    ended.mapped().set(how);
    finish.was_sent();
    tries_.on_ended(task);
  }

  // Tasks that repeat never end by themselves.
  void check(const absl::StatusOr<task_counts>& now) {
    if (!now.ok() || now->waiting + now->assigned == 0 || now->workers == 0)
      return by().call_ended(now.status());
    if (!is_bound()) return by().call_ended(absl::UnavailableError("tasks are left"));
    it().scheduled({}, 0, consistency::atomic).then([this](const auto& all) {
      for (std::size_t i = 0; all.ok() && is_bound() && i < all->size(); ++i)
        if (all->at(i).every != 0ms) static_cast<void>(cancel(all->at(i).number));
      by().call_ended(absl::UnavailableError("tasks are left"));
    });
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

  std::map<std::uint64_t, promise<void>> at_work_;  // destroyed after the worker
  std::uint64_t begun_ = 0;
  task_worker worker_;
  std::uint64_t workers_ = 0;  // number of workers so far; only the last one runs
  try_check tries_{by()};
  index_t newest_{1};   // the last task that this client has submitted or listed
  index_t running_{1};  // the last task that it has begun
  bool has_hung_ = false;
  index_t failed_{1};  // the number of a task that has failed, once there is one
  std::uint64_t submitted_ = 0;
  std::set<std::string> accepted_;
};

}  // namespace

std::unique_ptr<call_generator> generate_tasks_calls(const generator_parts& parts) {
  return std::make_unique<tasks_calls>(parts);
}

}  // namespace atomix::sim
