// SPDX-License-Identifier: Apache-2.0
// `atomix tasks VERB NAME ...`
#include "resources/tasks/tasks.hpp"

#include <absl/strings/str_cat.h>

#include "tools/cli/bench_operation.hpp"
#include "tools/jobs/message_commands.hpp"
#include "tools/resources/resource_verbs.hpp"
#include "tools/resources/verb_output.hpp"

namespace atomix::tools::tasks_command {
namespace {

struct arguments : verb_arguments {
  bool wait = false;
  std::uint64_t number = 0;  // 0: all
  std::uint64_t tries = tasks_config{}.tries_max;
};
using strings = tasks<>;

int submit(const strings& t, const arguments& a) {
  if (a.wait) return finish(a, t.run(a.value));
  const auto number = await(t.submit(a.value), a.timeout);
  if (!number.ok()) return show(a, number.status());
  return show(a, absl::StatusOr<std::uint64_t>{number->value()});
}

int print_counts(const strings& t, const arguments& a) {
  const auto now = await(t.counts(a.level), a.timeout);
  if (!now.ok()) return show(a, now.status());
  print_table(
      a.output,
      {"waiting", "assigned", "failed", "workers"},
      {{{"waiting", now->waiting},
        {"assigned", now->assigned},
        {"failed", now->failed},
        {"workers", now->workers}}});
  return exit_ok;
}

int print_failed(const strings& t, const arguments& a) {
  const auto all = await(t.failed({}, 0, a.level), a.timeout);
  return show_table(a, all, {"task", "tries", "reason", "value"}, [](const auto& task) {
    return table_row{task.number.value(), task.tries, task.reason, task.content};
  });
}

std::optional<index_t> one_or_all(const arguments& a) {
  return a.number == 0 ? std::nullopt : std::optional{index_t{a.number}};
}

int configure(const strings& t, const arguments& a) {
  const auto now = await(t.configure({a.tries}), a.timeout);
  if (!now.ok()) return show(a, now.status());
  return show(a, absl::StatusOr<std::uint64_t>{now->tries_max});
}

void say_failure(const assigned_task<std::string>& task, const absl::Status& why) {
  say(absl::StrCat(
      "Task ",
      task.number.value(),
      " failed (",
      std::string(why.message()),
      "), try ",
      task.tries,
      "."));
}

int work_on_tasks(const client& c, const arguments& a, const stop_signals& signals) {
  const auto commands = std::make_shared<message_commands>(a.command, command_output::inherited);
  std::uint64_t ended = 0;
  task_worker worker;
  worker = c.get<tasks<>>(a.name).work([&, commands](const assigned_task<std::string>& task) {
    const promise<void> done;
    std::vector<std::string> environment{
        absl::StrCat("ATOMIX_TASK=", task.number.value()), absl::StrCat("ATOMIX_TRY=", task.tries)};
    commands->add(
        task.content,
        std::move(environment),
        [&, commands, task, done](const absl::StatusOr<std::string>& how) {
          if (!how.ok()) say_failure(task, how.status());
          if (++ended == a.count) commands->stop();
          // No further task may come after the last one.
          if (commands->is_stopped()) worker.stop();
          done.set(how.status());
        });
    return done.get_future();
  });
  const absl::Status ready = await(worker.ready(), a.timeout);
  if (!ready.ok()) return show(a, ready);
  say("waiting for tasks; Ctrl-C ends it.");
  commands->run(signals);
  return exit_ok;
}

// SIGINT and SIGTERM end the command. A task that it does not finish then is tried again.
int run_tasks(const arguments& a) {
  const stop_signals signals;
  return with_client(a, signals, [&](const client& c) { return work_on_tasks(c, a, signals); });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  const verb_option take_number =
      takes::option("TASK", &arguments::number, "Its number; without it: all of them");
  resource_verbs<strings, arguments> verbs{
      app, exit_code, "tasks", "Tasks that workers do, each at least once"};
  verbs.add(
      "submit",
      "Submit a task and print its number",
      {takes::value("The task"),
       takes::option(
           "--wait", &arguments::wait, "Until a worker has done it; exit code 1 if it failed")},
      submit);
  verbs.add_program(
      "work",
      "Run a command for each task, which it has on its standard input. Exit code 0: the task is\n"
      "done; any other: it is tried again. Its number and try are in ATOMIX_TASK and ATOMIX_TRY",
      {takes::option("--count", &arguments::count, "End after this many tasks; 0: never"),
       takes::command,
       takes::new_sessions},
      run_tasks);
  verbs.add(
      "status",
      "Print how many tasks wait, are being done and have failed, and how many workers there are",
      {takes::level, takes::no_header},
      print_counts);
  verbs.add(
      "failed",
      "Print the tasks that failed in all their tries",
      {takes::level, takes::no_header},
      print_failed);
  verbs.add(
      "retry", "Let failed tasks start over, print how many", {take_number}, [](auto& t, auto& a) {
        return finish(a, t.retry(one_or_all(a)));
      });
  verbs.add("discard", "Forget failed tasks, print how many", {take_number}, [](auto& t, auto& a) {
    return finish(a, t.discard(one_or_all(a)));
  });
  verbs.add(
      "configure",
      "Set how often a task is tried, unless that was done before; print what holds",
      {takes::option("--tries", &arguments::tries, "At least 1", {.shows_default = true})},
      configure);
  verbs.add_delete();
}

bench_operation bench_write(const client& c) {
  return [t = c.get<strings>("bench tasks")](std::uint64_t number, std::function<void(bool)> done) {
    t.submit(std::to_string(number)).then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::tasks_command
