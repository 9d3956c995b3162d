// SPDX-License-Identifier: Apache-2.0
// `atomix shared_lock VERB NAME ...`
#include "resources/shared_lock/shared_lock.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/resources/holder_labels.hpp"
#include "tools/cli/resources/waiting_verbs.hpp"

namespace atomix::tools::shared_lock_command {
namespace {

struct arguments : lock_arguments {
  bool is_shared = false;
};

int run(const arguments& a) {
  return run_with_grant(a, [&a](const client& c) {
    const auto l = c.get<shared_lock>(a.name);
    return a.is_shared ? l.try_acquire_shared(timeout_of(a)) : l.try_acquire(timeout_of(a));
  });
}

int print_state(const client& c, const arguments& a) {
  const auto s = await(c.get<shared_lock>(a.name).state(a.level), a.timeout);
  if (!s.ok()) return show(a, s.status());
  const bool is_held = s->has_writer || s->readers > 0;
  const field label{"label", is_held ? holder_labels{c, a}.joined() : field::datum{}};
  const record line{
      {"readers", s->readers}, {"has_writer", s->has_writer}, {"waiting", s->waiting}, label};
  print_table(a.output, keys_of(line), {line});
  return exit_ok;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  resource_verbs<shared_lock, arguments> verbs{
      app, exit_code, "shared_lock", "A fair lock for many readers or one writer"};
  verbs.add_program(
      "run",
      help_of_run,
      options_of_run(
          takes::option("--shared", &arguments::is_shared, "As a reader, not as the writer")),
      run);
  add_check(verbs);
  verbs.add_with_client(
      "state",
      "Print who holds the lock, and how many calls wait",
      {takes::no_header, takes::level},
      print_state);
  verbs.add_delete_unless_held();
}

bench_operation bench_write(const client& c) {
  return [l = c.get<shared_lock>("bench shared lock")](std::uint64_t, const auto& done) {
    acquire_and_release(l.acquire_shared(), done);
  };
}

}  // namespace atomix::tools::shared_lock_command
