// SPDX-License-Identifier: Apache-2.0
// `atomix lock VERB NAME ...`
#include "resources/lock/lock.hpp"

#include "tools/cli/arguments.hpp"
#include "tools/cli/bench_operation.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/kept_arguments.hpp"
#include "tools/resources/lock_run.hpp"

namespace atomix::tools::lock_command {
namespace {

struct arguments : lock_run_arguments {
  std::chrono::milliseconds wait_given{0};
  consistency level = consistency::atomic;
};

void add_waiting(CLI::App& verb, const std::shared_ptr<arguments>& a) {
  add_duration(verb, "--wait", a->wait_given, "Give up after this long; 0: unless it is free now")
      ->default_str("for ever");
  add_duration(
      verb,
      "--session-timeout",
      a->session_timeout,
      "After this long without contact to the cluster, the lock is lost");
}

void add_holding(
    CLI::App& verb,
    const std::shared_ptr<arguments>& a,
    int& exit_code,
    const std::function<int(const lock_run_arguments&)>& hold) {
  verb.callback([a, &verb, &exit_code, hold] {
    if (verb.count("--wait") > 0) a->wait = a->wait_given;
    exit_code = hold(*a);
  });
}

void add_run(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(
      noun,
      "run",
      "Run a command while holding the lock, with its token in ATOMIX_FENCE. If the lock may be\n"
      "lost, the command gets SIGTERM, then SIGKILL, before anybody else can hold it. Exit codes:\n"
      "the command's; 128 + signal; 127: not found; 126: not executable; 75: the lock was lost;\n"
      "1: not acquired",
      *a);
  const CLI::Option* command =
      verb.add_option("COMMAND", a->command, "After `--`: the program and its arguments; no shell")
          ->required();
  add_waiting(verb, a);
  add_holding(verb, a, exit_code, [command](const lock_run_arguments& parsed) {
    lock_run_arguments given = parsed;
    given.name = without_mark(parsed.name);
    // Not what CLI11 has converted: it takes "{}" for nothing.
    given.command.clear();
    for (const std::string& argument : command->results())
      given.command.push_back(without_mark(argument));
    return lock_run(given);
  });
}

void add_acquire(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(
      noun,
      "acquire",
      "Acquire, print the token, and hold it until Enter, end of input or a signal. Exit code 1 "
      "if\n"
      "it was not free within --wait, 75 if the lock was lost",
      *a);
  a->failed = exit_no_answer;
  add_waiting(verb, a);
  add_holding(verb, a, exit_code, lock_hold);
}

void add_state(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(
      noun,
      "state",
      "Print the holder's session and token, and how many wait; exit code 1 if free",
      *a);
  a->failed = exit_no_answer;
  add_no_header(verb, a->output);
  add_consistency(verb, a->level);
  on_call<arguments>(verb, a, exit_code, [](const client& c, const arguments& args) {
    const auto state = await(c.get<lock>(args.name).state(args.level), args.timeout);
    if (!state.ok()) return show(args, state.status());
    const bool held = state->holder.value() != 0;
    record line{{"holder", {}}, {"token", {}}, {"waiting", state->waiting}};
    if (held) {
      line[0].value = state->holder.value();
      line[1].value = state->token.value();
    }
    print_table(args.output, {"holder", "token", "waiting"}, {line});
    return static_cast<int>(held ? exit_ok : exit_no);
  });
}

void add_check(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  const auto token = std::make_shared<std::uint64_t>(0);
  CLI::App& verb = add_verb(
      noun, "check", "Whether TOKEN is that of the present holder; exit code 1 if not", *a);
  a->failed = exit_no_answer;
  verb.add_option("TOKEN", *token, "As printed by `acquire`, or from ATOMIX_FENCE")->required();
  on_call<arguments>(verb, a, exit_code, [token](const client& c, const arguments& args) {
    return finish(args, c.get<lock>(args.name).check(index_t{*token}));
  });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "lock", "A fair lock with fencing tokens");
  add_run(noun, exit_code);
  add_acquire(noun, exit_code);
  add_state(noun, exit_code);
  add_check(noun, exit_code);
}

// Two writes, if the lock is free.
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
