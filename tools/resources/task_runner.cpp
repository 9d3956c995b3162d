// SPDX-License-Identifier: Apache-2.0
#include "tools/resources/task_runner.hpp"

#include "resources/tasks/tasks.hpp"

#include <absl/strings/str_cat.h>

#include <memory>

#include "tools/jobs/message_commands.hpp"

namespace atomix::tools {
namespace {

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

int work_on_tasks(const client& c, const task_runner_arguments& a, const stop_signals& signals) {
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

}  // namespace

int run_tasks(const task_runner_arguments& a) {
  const stop_signals signals;
  return with_client(a, signals, [&](const client& c) { return work_on_tasks(c, a, signals); });
}

}  // namespace atomix::tools
