// SPDX-License-Identifier: Apache-2.0
// `atomix tasks VERB NAME ...`
#include "actors/config/quantities.hpp"

#include "resources/tasks/machine.hpp"
#include "resources/tasks/tasks.hpp"

#include <absl/strings/str_cat.h>
#include <absl/time/time.h>

#include <limits>

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/cli/resources/tasks_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::tasks_command {
namespace {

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

// Returns the tasks that `--after` and `--limit` select. `read(after, count)` fetches one part.
template <class Task, class Read>
absl::StatusOr<std::vector<Task>> read_tasks(const arguments& a, const Read& read) {
  std::size_t have = 0;
  const auto read_part = [&](const Task* last, std::size_t count) {
    using part = absl::StatusOr<std::vector<Task>>;
    if (a.limit != 0 && have == a.limit) return part{std::vector<Task>{}};
    if (a.limit != 0 && (count == 0 || count > a.limit - have)) count = a.limit - have;
    part some = await(read(last == nullptr ? index_t{a.after} : last->number, count), a.timeout);
    if (some.ok()) have += some->size();
    return some;
  };
  return read_in_parts<Task>(read_part, [](const Task& task) { return task.content.size(); });
}

int print_failed(const strings& t, const arguments& a) {
  const auto all = read_tasks<failed_task<std::string>>(
      a, [&](index_t after, std::size_t count) { return t.failed(after, count, a.level); });
  return show_table(a, all, {"task", "tries", "reason", "value"}, [](const auto& task) {
    return table_row{task.number.value(), task.tries, task.reason, task.content};
  });
}

int print_list(const strings& t, const arguments& a) {
  const auto all = read_tasks<listed_task<std::string>>(
      a, [&](index_t after, std::size_t count) { return t.list(after, count, a.level); });
  return show_table(a, all, {"task", "stage", "tries", "key", "reason", "value"}, [](auto& task) {
    return table_row{
        task.number.value(),
        name_of(task.stage),
        task.tries,
        unless_empty(task.key),
        unless_empty(task.reason),
        task.content};
  });
}

int print_scheduled(const strings& t, const arguments& a) {
  const auto all = read_tasks<scheduled_task<std::string>>(
      a, [&](index_t after, std::size_t count) { return t.scheduled(after, count, a.level); });
  return show_table(a, all, {"task", "stage", "next", "every", "key", "value"}, [](auto& task) {
    return table_row{
        task.number.value(),
        name_of(task.stage),
        unless_empty(task.next ? time_text(*task.next) : ""),
        unless_empty(task.every.count() == 0 ? "" : format_duration(task.every)),
        unless_empty(task.key),
        task.content};
  });
}

int cancel(const arguments& a) {
  if (a.task.has_value() != a.key.empty())
    return refuse_usage(a.task ? "give TASK or --key, not both" : "TASK is required, or --key");
  const absl::StatusOr<std::uint64_t> number = parse_count(a.task.value_or("0"));
  if (!number.ok()) return refuse_usage(absl::StrCat("TASK: ", number.status().message()));
  return with_client(a, [&](const client& c) {
    const auto list = c.get<strings>(a.name);
    return finish(a, a.task ? list.cancel(index_t{*number}) : list.cancel_key(a.key));
  });
}

// An unset variable of a shell must not select all tasks.
std::string check_selection(const arguments& a) {
  return a.takes_all == (a.number != 0) ? "Give either the number of a TASK or --all." : "";
}

std::optional<index_t> one_or_all(const arguments& a) {
  return a.takes_all ? std::nullopt : std::optional{index_t{a.number}};
}

int show_count(const arguments& a, const future<std::uint64_t>& pending) {
  const absl::StatusOr<std::uint64_t> count = await(pending, a.timeout);
  if (!count.ok() || *count != 0 || a.takes_all) return show(a, count);
  return fail(absl::StrCat("There is no failed task ", a.number, "; see `atomix tasks failed`."));
}

// Passes the options of a configuration to `call`.
int with_changes(
    const arguments& a, int (*call)(const strings&, const arguments&, const tasks_changes&)) {
  tasks_changes changes;
  int code = exit_ok;
  const auto read = [&code](const char* flag, const text& given, auto parse, auto& into) {
    if (!given) return;
    const auto value = parse(*given);
    if (value.ok()) into = *value;
    if (!value.ok()) code = refuse_usage(absl::StrCat(flag, ": ", value.status().message()));
  };
  read("--tries", a.tries, parse_count, changes.tries_max);
  read("--pause", a.pause, parse_duration, changes.pause);
  read("--pause-max", a.pause_max, parse_duration, changes.pause_max);
  read("--time-limit", a.time_limit, parse_duration, changes.time_limit);
  read("--key-lifetime", a.key_lifetime, parse_duration, changes.key_lifetime);
  if (code != exit_ok) return code;
  return with_client(a, [&](const client& c) { return call(c.get<strings>(a.name), a, changes); });
}

int configure(const strings& t, const arguments& a, const tasks_changes& given) {
  const tasks_config usual;
  const tasks_config wanted{
      given.tries_max.value_or(usual.tries_max),
      given.pause.value_or(usual.pause),
      given.pause_max.value_or(usual.pause_max),
      given.time_limit.value_or(usual.time_limit),
      given.key_lifetime.value_or(usual.key_lifetime)};
  const auto now = await(t.configure(wanted), a.timeout);
  if (!now.ok()) return show(a, now.status());
  const auto differs = [](const auto& asked, const auto& present) {
    return asked && *asked != present;
  };
  if (differs(given.tries_max, now->tries_max) || differs(given.pause, now->pause)
      || differs(given.pause_max, now->pause_max) || differs(given.time_limit, now->time_limit)
      || differs(given.key_lifetime, now->key_lifetime)) {
    return fail(
        "Nothing was changed, because only the first `configure` of a list of tasks counts. Use "
        "`reconfigure` to change the configuration.");
  }
  return show(a, absl::StatusOr<std::uint64_t>{now->tries_max});
}

int reconfigure(const strings& t, const arguments& a, const tasks_changes& given) {
  const auto now = await(t.reconfigure(given), a.timeout);
  if (!now.ok()) return show(a, now.status());
  const record line{
      {"tries", now->tries_max},
      {"pause", format_duration(now->pause)},
      {"pause_max", format_duration(now->pause_max)},
      {"time_limit", format_duration(now->time_limit)},
      {"key_lifetime", format_duration(now->key_lifetime)}};
  print_table(a.output, keys_of(line), {line});
  return exit_ok;
}

void add_work(task_verbs& verbs) {
  verbs.add_program(
      "work",
      "Run a command for each task, which it has on its standard input. Exit code 0: the task is\n"
      "done; any other: it is tried again. Its number and try are in ATOMIX_TASK and ATOMIX_TRY,\n"
      "and the time for which a repeating task is due in ATOMIX_OCCURRENCE",
      {takes::option("--count", &arguments::count, "End after this many tasks; 0: never"),
       takes::option(
           "--concurrency", &arguments::concurrency, "Commands at once", {.shows_default = true}),
       takes::option(
           "--grace",
           &arguments::grace,
           "After SIGTERM or Ctrl-C, commands may run this long; then their tasks go back"),
       takes::option(
           "--session-timeout",
           &arguments::session_timeout,
           "Out of touch for this long, commands are killed and their tasks go to other workers"),
       takes::command,
       takes::new_sessions},
      [](const arguments& a) { return work_on_tasks(a); });
}

void add_configuration(task_verbs& verbs) {
  const takes::style duration{.type_name = "DURATION"};
  verb_options options{
      takes::option(
          "--tries",
          &arguments::tries,
          "At least 1; at first 10",
          {.type_name = "UINT",
           .check = must_be::number(1, std::numeric_limits<std::uint64_t>::max())}),
      takes::option(
          "--pause",
          &arguments::pause,
          "Before the second try, then doubled; at first 1s",
          duration),
      takes::option("--pause-max", &arguments::pause_max, "Longest pause; at first 1m", duration),
      takes::option("--time-limit", &arguments::time_limit, "Of a try; at first 0: none", duration),
      takes::option(
          "--key-lifetime",
          &arguments::key_lifetime,
          "After a task is done; at first 1h",
          duration)};
  verbs.add_program(
      "configure",
      "Set the configuration, and print how often a task is tried; fails if other values were set",
      options,
      [](const arguments& a) { return with_changes(a, configure); });
  options.emplace_back(takes::no_header);
  verbs.add_program(
      "reconfigure",
      "Change the values that are given, and print the configuration",
      options,
      [](const arguments& a) { return with_changes(a, reconfigure); });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  const verb_options selection{
      takes::option(
          "TASK",
          &arguments::number,
          "Its number",
          {.check = must_be::number(1, std::numeric_limits<std::uint64_t>::max())}),
      takes::option("--all", &arguments::takes_all, "All failed tasks, in place of TASK"),
      takes::rule(check_selection)};
  const verb_options page{
      takes::option("--after", &arguments::after, "Only tasks with a higher number"),
      takes::option("--limit", &arguments::limit, "At most this many; 0: all"),
      takes::level,
      takes::no_header};
  task_verbs verbs{app, exit_code, "tasks", "Tasks that workers do, each at least once"};
  add_submit(verbs);
  add_work(verbs);
  verbs.add(
      "status",
      "Print how many tasks wait, are being done and have failed, and how many workers there are",
      {takes::level, takes::no_header},
      print_counts);
  verbs.add("list", "Print the tasks that are not done", page, print_list);
  verbs.add("failed", "Print the tasks that failed in all their tries", page, print_failed);
  verbs.add(
      "scheduled", "Print the tasks that repeat or wait for a time of day", page, print_scheduled);
  verbs.add_program(
      "cancel",
      "Forget a task, also one that repeats, and end its command if that runs; exit code 1 if "
      "there\n"
      "is no such task",
      {takes::option(
           "TASK",
           &arguments::task,
           "Its number",
           {.type_name = "UINT",
            .check = must_be::number(0, std::numeric_limits<std::uint64_t>::max())}),
       takes::option("--key", &arguments::key, "Its key, in place of the number"),
       takes::no_as_answer},
      cancel);
  verbs.add(
      "rewind",
      "After wrong clocks: set the list back to this computer's time of day, print how many\n"
      "repeating tasks are now due earlier",
      {},
      [](auto& t, auto& a) { return finish(a, t.rewind(std::chrono::system_clock::now())); });
  verbs.add(
      "retry", "Let failed tasks start over, print how many", selection, [](auto& t, auto& a) {
        return show_count(a, t.retry(one_or_all(a)));
      });
  verbs.add("discard", "Forget failed tasks, print how many", selection, [](auto& t, auto& a) {
    return show_count(a, t.discard(one_or_all(a)));
  });
  add_configuration(verbs);
  verbs.add_delete();
}

bench_operation bench_write(const client& c) {
  return [t = c.get<strings>("bench tasks")](std::uint64_t number, std::function<void(bool)> done) {
    t.submit(std::to_string(number)).then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::tasks_command
