// SPDX-License-Identifier: Apache-2.0
// `atomix tasks VERB NAME ...`
#include "resources/tasks/tasks.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/kept_arguments.hpp"
#include "tools/cli/value_argument.hpp"
#include "tools/resources/resource_verbs.hpp"
#include "tools/resources/task_runner.hpp"

namespace atomix::tools::tasks_command {
namespace {

struct arguments : follow_arguments {
  std::string task;
  bool wait = false;
  std::uint64_t number = 0;  // 0: all
  std::uint64_t tries = tasks_config{}.tries_max;
  consistency level = consistency::atomic;
};
using strings = tasks<>;

int submit(const strings& t, const arguments& a) {
  if (a.wait) return finish(a, t.run(a.task));
  const auto number = await(t.submit(a.task), a.timeout);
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
  if (!all.ok()) return show(a, all.status());
  std::vector<record> lines;
  for (const auto& each : *all) {
    lines.push_back(
        {{"task", each.number.value()},
         {"tries", each.tries},
         {"reason", each.reason},
         {"value", each.content}});
  }
  print_table(a.output, {"task", "tries", "reason", "value"}, lines);
  return exit_ok;
}

std::optional<index_t> one_or_all(const arguments& a) {
  return a.number == 0 ? std::nullopt : std::optional{index_t{a.number}};
}

void take_number(CLI::App& verb, arguments& into) {
  verb.add_option("TASK", into.number, "Its number; without it: all of them");
}

int configure(const strings& t, const arguments& a) {
  const auto now = await(t.configure({a.tries}), a.timeout);
  if (!now.ok()) return show(a, now.status());
  return show(a, absl::StatusOr<std::uint64_t>{now->tries_max});
}

void add_work(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<task_runner_arguments>();
  CLI::App& verb = add_verb(
      noun,
      "work",
      "Run a command for each task, which it has on its standard input. Exit code 0: the task is\n"
      "done; any other: it is tried again. Its number and try are in ATOMIX_TASK and ATOMIX_TRY",
      *a);
  verb.add_option("--count", a->count, "End after this many tasks; 0: never");
  const CLI::Option* command =
      verb.add_option("COMMAND", a->command, "After `--`: the program and its arguments; no shell")
          ->required();
  verb.callback([a, command, &exit_code] {
    task_runner_arguments given = *a;
    given.reopen = true;
    given.name = without_mark(a->name);
    given.command.clear();
    for (const std::string& argument : command->results())
      given.command.push_back(without_mark(argument));
    exit_code = run_tasks(given);
  });
}

void add_queries(resource_verbs<strings, arguments>& verbs) {
  verbs.add(
      "status",
      "Print how many tasks wait, are being done and have failed, and how many workers there are",
      [](CLI::App& verb, arguments& into) {
        add_consistency(verb, into.level);
        add_no_header(verb, into.output);
      },
      print_counts);
  verbs.add(
      "failed",
      "Print the tasks that failed in all their tries",
      [](CLI::App& verb, arguments& into) {
        add_consistency(verb, into.level);
        add_no_header(verb, into.output);
      },
      print_failed);
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "tasks", "Tasks that workers do, each at least once");
  resource_verbs<strings, arguments> verbs{noun, exit_code};
  verbs.add(
      "submit",
      "Submit a task and print its number",
      [](CLI::App& verb, arguments& into) {
        add_value(verb, into.task, "The task");
        verb.add_flag("--wait", into.wait, "Until a worker has done it; exit code 1 if it failed");
      },
      submit);
  add_work(noun, exit_code);
  add_queries(verbs);
  verbs.add(
      "retry",
      "Let failed tasks start over, print how many",
      take_number,
      [](const strings& t, const arguments& a) { return finish(a, t.retry(one_or_all(a))); });
  verbs.add(
      "discard",
      "Forget failed tasks, print how many",
      take_number,
      [](const strings& t, const arguments& a) { return finish(a, t.discard(one_or_all(a))); });
  verbs.add(
      "configure",
      "Set how often a task is tried, unless that was done before; print what holds",
      [](CLI::App& verb, arguments& into) {
        verb.add_option("--tries", into.tries, "At least 1")->capture_default_str();
      },
      configure);
  verbs.add_delete();
}

bench_operation bench_write(const client& c) {
  return [t = c.get<strings>("bench tasks")](std::uint64_t number, std::function<void(bool)> done) {
    t.submit(std::to_string(number)).then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::tasks_command
