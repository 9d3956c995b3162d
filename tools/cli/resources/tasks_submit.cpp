// SPDX-License-Identifier: Apache-2.0
// `atomix tasks submit NAME ...`
#include "resources/tasks/machine.hpp"

#include <absl/strings/str_cat.h>
#include <absl/time/time.h>

#include "tools/cli/resources/tasks_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::tasks_command {
namespace {

// Returns the state of a task as a word; empty if the cluster does not report it.
std::string state_of(const submitted_task& known) {
  if (known.is_done) return "done";
  return known.stage ? name_of(*known.stage) : "";
}

void remark_on(const submitted_task& task, const task_options& options) {
  if (task.at_became_delay) {
    say("The cluster does not use version 2 of tasks yet, so --at became a delay, which an outage "
        "prolongs. Upgrade all members, and run: atomix upgrade finish");
  }
  if (!task.was_known) return;
  if (options.replace)
    return say(absl::StrCat("Task ", task.number.value(), " has this content and schedule now."));
  std::string sentence =
      absl::StrCat("Nothing was added: task ", task.number.value(), " has this key");
  if (const std::string state = state_of(task); !state.empty()) {
    const char* const verb = task.stage == task_stage::failed ? "has" : "is";
    absl::StrAppend(&sentence, ", and ", verb, " ", state);
  }
  if (!task.reason.empty()) absl::StrAppend(&sentence, " (last failure: ", task.reason, ")");
  say(sentence + ".");
  if (options.every.count() != 0) say("To change its content or schedule, add --replace.");
}

// `--timeout` limits the wait for the cluster, not that for the worker.
int run(const strings& t, const arguments& a, const task_options& options) {
  const task_run started = t.run_or_find(a.value, options);
  const auto task = await(started.submitted, a.timeout);
  if (!task.ok()) {
    const int code = show(a, task.status());
    const bool is_refused = certainty_of(task.status()) == certainty::not_done;
    return is_refused && absl::IsResourceExhausted(task.status()) ? exit_no : code;
  }
  remark_on(*task, options);
  const absl::Status how = started.ended.get();
  if (how.ok() && task->was_known && a.output == output_format::json) {
    print_record(
        a.output, {{"ok", true}, {"known", true}, {"state", unless_empty(state_of(*task))}});
    return exit_ok;
  }
  if (!is_task_failure(how)) return show(a, how);
  say(std::string{how.message()});
  return exit_no;
}

int add(const strings& t, const arguments& a, const task_options& options) {
  const auto task = await(t.submit_or_find(a.value, options), a.timeout);
  if (!task.ok()) return show(a, task.status());
  remark_on(*task, options);
  record line{{"value", task->number.value()}};
  if (task->was_known && a.output == output_format::json) {
    line.push_back({"known", true});
    line.push_back({"state", unless_empty(state_of(*task))});
  }
  print_record(a.output, line);
  return exit_ok;
}

int submit(const arguments& given) {
  task_options options{
      .delay = given.delay, .key = given.key, .every = given.every, .replace = given.replace};
  if (given.replace && given.key.empty()) return refuse_usage("--replace needs --key");
  if (given.at) {
    absl::Time at;
    if (!absl::ParseTime(absl::RFC3339_full, *given.at, &at, nullptr))
      return refuse_usage("--at: expected a time with its zone, such as 2030-01-31T08:00:00Z");
    if (at < absl::UnixEpoch()) return refuse_usage("--at: expected a time after 1970");
    options.at = absl::ToChronoTime(at);
  }
  arguments a = given;
  if (a.wait) a.failed = exit_no_answer;
  return with_client(
      a, [&](const client& c) { return (a.wait ? run : add)(c.get<strings>(a.name), a, options); });
}

}  // namespace

void add_submit(task_verbs& verbs) {
  verbs.add_program(
      "submit",
      "Submit a task and print its number",
      {takes::value("The task"),
       takes::option(
           "--wait",
           &arguments::wait,
           "Until a worker has done it, however long that takes; exit code 1 if it failed"),
       takes::option("--delay", &arguments::delay, "No worker gets it earlier"),
       takes::option(
           "--at",
           &arguments::at,
           "Nor before this time: 2030-01-31T08:00:00Z",
           {.type_name = "TIME"}),
       takes::option(
           "--every",
           &arguments::every,
           "Repeat it until it is cancelled; missed runs become one",
           {.check = must_be::positive_duration()}),
       takes::option(
           "--key",
           &arguments::key,
           "If a task has this key, no other is added",
           {.check = must_be::bytes(resources::tasks::machine::key_bytes_max)}),
       takes::option("--replace", &arguments::replace, "Replace the task that has this key")},
      submit);
}

}  // namespace atomix::tools::tasks_command
