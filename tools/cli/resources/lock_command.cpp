// SPDX-License-Identifier: Apache-2.0
// `atomix lock VERB NAME ...`
#include "resources/lock/lock.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/resources/holder_labels.hpp"
#include "tools/cli/resources/lock_run.hpp"
#include "tools/cli/resources/resource_verbs.hpp"

namespace atomix::tools::lock_command {
namespace {

using arguments = lock_arguments;

int print_state(const client& c, const arguments& a) {
  const auto state = await(c.get<lock>(a.name).state(a.level), a.timeout);
  if (!state.ok()) return show(a, state.status());
  const bool held = state->holder.value() != 0;
  record line{{"holder", {}}, {"token", {}}, {"waiting", state->waiting}, {"label", {}}};
  if (held) {
    line[0].value = state->holder.value();
    line[1].value = state->token.value();
    line[3].value = holder_labels{c, a, {state->holder}}.of(state->holder);
  }
  print_table(a.output, keys_of(line), {line});
  return held ? exit_ok : exit_no;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  const verb_option take_wait = takes::option(
      "--wait", &arguments::wait, "Give up after this long; 0: unless it is free now");
  const verb_option take_timeout = takes::option(
      "--session-timeout",
      &arguments::session_timeout,
      "After this long without contact to the cluster, the lock is lost");
  resource_verbs<lock, arguments> verbs{app, exit_code, "lock", "A fair lock with fencing tokens"};
  verbs.add_program(
      "run",
      "Run a command while holding the lock, with its token in ATOMIX_FENCE. If the lock may be\n"
      "lost, the command gets SIGTERM, then SIGKILL, before anybody else can hold it. Exit codes:\n"
      "the command's; 128 + signal; 127: not found; 126: not executable; 75: the lock was lost;\n"
      "1: not free within --wait; 3: the call failed",
      {takes::command, take_wait, take_timeout, takes::no_as_answer},
      lock_run);
  verbs.add_program(
      "acquire",
      "Acquire, print the token, and hold it until Enter, end of input or a signal. Exit code 1 "
      "if\n"
      "it was not free within --wait, 75 if the lock was lost",
      {take_wait, take_timeout, takes::no_as_answer},
      lock_hold);
  verbs.add_with_client(
      "state",
      "Print the holder's session and token, how many wait, and its label; exit code 1 if free",
      {takes::no_header, takes::level, takes::no_as_answer},
      print_state);
  verbs.add(
      "check",
      "Whether TOKEN is that of the present holder; exit code 1 if not",
      {takes::required("TOKEN", &arguments::token, "As printed by `acquire`, or from ATOMIX_FENCE"),
       takes::no_as_answer},
      [](auto& l, auto& a) { return finish(a, l.check(index_t{a.token})); });
}

// Each operation makes two writes, if the lock is free.
bench_operation bench_write(const client& c) {
  return [by = c.session()](std::uint64_t number, const std::function<void(bool)>& done) {
    const lock l{by, "bench lock " + std::to_string(number)};
    l.try_acquire().then([l, done](const absl::StatusOr<std::optional<lock_grant>>& got) {
      if (!got.ok() || !*got) return done(got.ok() || absl::IsFailedPrecondition(got.status()));
      l.release().then(tells(done));
    });
  };
}

}  // namespace atomix::tools::lock_command
