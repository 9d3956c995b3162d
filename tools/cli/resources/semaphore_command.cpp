// SPDX-License-Identifier: Apache-2.0
// `atomix semaphore VERB NAME ...`
#include "resources/machine/permit_pool.hpp"
#include "resources/semaphore/semaphore.hpp"

#include <limits>

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/resources/holder_labels.hpp"
#include "tools/cli/resources/waiting_verbs.hpp"

namespace atomix::tools::semaphore_command {
namespace {

constexpr std::uint64_t permits_max = resources::permit_pool::permits_max;
constexpr std::uint64_t no_total = std::numeric_limits<std::uint64_t>::max();

struct arguments : lock_arguments {
  std::uint64_t permits = 1;
  bool is_temporary = false;
  std::uint64_t total = no_total;
};

semaphore handle_for(const client& c, const arguments& a) {
  const auto named = c.get<semaphore>(a.name);
  if (a.total != no_total) return named.temporary(a.total);
  return a.is_temporary ? named.temporary() : named;
}

std::string check_total(const arguments& a) {
  return a.permits > a.total ? "--take must not be larger than --total." : "";
}

int run(const arguments& a) {
  return run_with_grant(
      a, [&a](const client& c) { return handle_for(c, a).try_acquire(timeout_of(a), a.permits); });
}

int print_state(const client& c, const arguments& a) {
  const auto s = await(c.get<semaphore>(a.name).state(a.level), a.timeout);
  if (!s.ok()) return show(a, s.status());
  const field label{"label", s->held == 0 ? field::datum{} : holder_labels{c, a}.joined()};
  const record line{{"permits", s->permits}, {"held", s->held}, {"waiting", s->waiting}, label};
  print_table(a.output, keys_of(line), {line});
  return exit_ok;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  resource_verbs<semaphore, arguments> verbs{
      app, exit_code, "semaphore", "Fair permits that belong to sessions"};
  verbs.add(
      "set",
      "Set the number of permits; a new semaphore has one. Holders keep theirs",
      {takes::required(
          "PERMITS",
          &arguments::permits,
          "With 0, all calls wait",
          must_be::number(0, permits_max))},
      [](auto& s, auto& a) { return finish(a, s.set_permits(a.permits)); });
  verb_options of_run = options_of_run(
      takes::option(
          "--take",
          &arguments::permits,
          "How many permits the command needs",
          {.shows_default = true, .check = must_be::number(1, permits_max)}));
  of_run.push_back(
      takes::option(
          "--temporary",
          &arguments::is_temporary,
          "Remove the semaphore whenever it is unused, unless its permits were set"));
  of_run.push_back(
      takes::option(
          "--total",
          &arguments::total,
          "As --temporary, for a semaphore of this many permits; fails if it has another number",
          {.check = must_be::number(1, permits_max)}));
  of_run.push_back(takes::rule(check_total));
  verbs.add_program("run", help_of_run, of_run, run);
  add_check(verbs);
  verbs.add_with_client(
      "state",
      "Print the permits, how many are held, how many calls wait, and the labels of holders",
      {takes::no_header, takes::level},
      print_state);
  verbs.add_delete_unless_held();
}

bench_operation bench_write(const client& c) {
  const auto s = c.get<semaphore>("bench semaphore");
  static_cast<void>(s.set_permits(1'000'000));
  return [s](std::uint64_t, const auto& done) {
    acquire_and_release(s.acquire(), done);
  };
}

}  // namespace atomix::tools::semaphore_command
