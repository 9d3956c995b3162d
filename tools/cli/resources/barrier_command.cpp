// SPDX-License-Identifier: Apache-2.0
// `atomix barrier VERB NAME ...`
#include "resources/barrier/barrier.hpp"
#include "resources/machine/request_line.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/resources/waiting_verbs.hpp"

namespace atomix::tools::barrier_command {
namespace {

struct arguments : lock_arguments {
  std::uint64_t number = 0;
  bool is_once = false;
  bool is_temporary = false;
};

// After a signal the session closes, which withdraws the waiting call.
template <class Call>
int wait_at_barrier(const arguments& a, Call call) {
  const stop_signals signals;
  return with_client(a, signals, [&](const client& c) -> int {
    const auto named = c.get<barrier>(a.name);
    const auto passed = call(a.is_temporary ? named.temporary() : named);
    const signal_source source{[&] { return signals.fd(); }, [&] { return signals.take(); }};
    if (const auto code = await_or_signal(passed, source)) return *code;
    const auto result = passed.get();
    if (!result.ok()) return show(a, result.status());
    return *result ? exit_ok : fail("The barrier '" + a.name + "' has not opened in time.");
  });
}

int wait_for_zero(const arguments& a) {
  return wait_at_barrier(a, [&a](const barrier& b) { return b.try_wait(timeout_of(a)); });
}

int meet(const arguments& a) {
  return wait_at_barrier(a, [&a](const barrier& b) { return b.try_meet(a.number, timeout_of(a)); });
}

int set_count(const arguments& given) {
  arguments a = given;
  if (a.is_once) a.failed = exit_no_answer;  // only then is exit code 1 an answer
  return with_client(a, [&a](const client& c) {
    const auto b = c.get<barrier>(a.name);
    return a.is_once ? finish(a, b.try_set_count(a.number)) : finish(a, b.set_count(a.number));
  });
}

int print_state(const barrier& resource, const arguments& a) {
  const auto s = await(resource.state(a.level), a.timeout);
  if (!s.ok()) return show(a, s.status());
  const record line{
      {"count", s->count},
      {"waiting", s->waiting},
      {"parties", s->parties},
      {"arrived", s->arrived}};
  print_table(a.output, {"count", "waiting", "parties", "arrived"}, {line});
  return exit_ok;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  const verb_option take_temporary = takes::option(
      "--temporary",
      &arguments::is_temporary,
      "Remove the barrier whenever no call waits, unless its count was set or lowered");
  resource_verbs<barrier, arguments> verbs{
      app, exit_code, "barrier", "A latch, and a meeting of several processes"};
  verbs.add_program(
      "set",
      "Set the count of the latch; a new one has 1",
      {takes::required("COUNT", &arguments::number, "0 opens it"),
       takes::option(
           "--once",
           &arguments::is_once,
           "Only if it was never set or lowered; otherwise print false, with exit code 1")},
      set_count);
  verbs.add("count-down", "Lower the count by one, and print it", {}, [](auto& b, auto& a) {
    return finish(a, b.count_down());
  });
  verbs.add_program(
      "wait",
      "Wait until the count is 0; exit code 1 after --wait",
      {take_waiting, take_temporary, takes::no_as_answer},
      wait_for_zero);
  verbs.add_program(
      "meet",
      "Wait until so many processes wait here; exit code 1 after --wait",
      {takes::required(
           "PARTIES",
           &arguments::number,
           "Including this one",
           must_be::number(1, resources::request_line::requests_max)),
       take_waiting,
       take_temporary,
       takes::no_as_answer},
      meet);
  verbs.add(
      "state", "Print the latch and the meeting", {takes::no_header, takes::level}, print_state);
  verbs.add_delete();
}

bench_operation bench_write(const client& c) {
  return [b = c.get<barrier>("bench barrier")](std::uint64_t, const auto& done) {
    b.count_down().then(tells(done));
  };
}

}  // namespace atomix::tools::barrier_command
