// SPDX-License-Identifier: Apache-2.0
// `atomix semaphore VERB NAME ...`
#include "resources/semaphore/semaphore.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/resources/waiting_verbs.hpp"

namespace atomix::tools::semaphore_command {
namespace {

struct arguments : lock_arguments {
  std::uint64_t permits = 1;
};

int run(const arguments& a) {
  return run_with_grant(a, [&a](const client& c) {
    return c.get<semaphore>(a.name).try_acquire(patience_of(a), a.permits);
  });
}

int print_state(const semaphore& resource, const arguments& a) {
  const auto s = await(resource.state(a.level), a.timeout);
  if (!s.ok()) return show(a, s.status());
  const record line{{"permits", s->permits}, {"held", s->held}, {"waiting", s->waiting}};
  print_table(a.output, {"permits", "held", "waiting"}, {line});
  return exit_ok;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  resource_verbs<semaphore, arguments> verbs{
      app, exit_code, "semaphore", "Fair permits that belong to sessions"};
  verbs.add(
      "set",
      "Set the number of permits; a new semaphore has one. Holders keep theirs",
      {takes::required("PERMITS", &arguments::permits, "With 0, all calls wait")},
      [](auto& s, auto& a) { return finish(a, s.set_permits(a.permits)); });
  verbs.add_program(
      "run",
      help_of_run,
      options_of_run(takes::option(
          "--take",
          &arguments::permits,
          "How many permits the command needs",
          {.shows_default = true})),
      run);
  add_check(verbs);
  verbs.add(
      "state",
      "Print the permits, how many are held, and how many calls wait",
      {takes::no_header, takes::level},
      print_state);
  verbs.add_delete();
}

bench_operation bench_write(const client& c) {
  const auto s = c.get<semaphore>("bench semaphore");
  static_cast<void>(s.set_permits(1'000'000));
  return [s](std::uint64_t, const auto& done) {
    acquire_and_release(s.acquire(), done);
  };
}

}  // namespace atomix::tools::semaphore_command
