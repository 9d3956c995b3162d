// SPDX-License-Identifier: Apache-2.0
// Programs with a context, the end of sessions and runs, and generated operations.
#include "sim/testing/rapidcheck.hpp"

#include "resources/counter/counter.hpp"
#include "resources/lock/lock.hpp"
#include "resources/tasks/tasks.hpp"

#include <gtest/gtest.h>

#include "tests/sim/testing/failures.hpp"

namespace bank::process_test {
namespace {

using namespace std::chrono_literals;
using atomix::context;
using main_task = atomix::task<absl::Status>;

simulated::options without_shrinking(std::size_t runs, const char* faults = "all") {
  simulated::options how = seeds(runs);
  how.shrink_runs = 0;
  how.faults = faults;
  return how;
}

simulated::finding finding_in(const atomix::program_function& main, const char* faults = "none") {
  const auto what = [&] {
    return simulated::experiment{}.process("p", main);
  };
  return simulated::check(what, without_shrinking(10, faults)).found.value_or(simulated::finding{});
}

TEST(process, that_blocks_fails_with_advice) {
  const auto found = finding_in([](context& c) -> main_task { co_return c.after(1s).get(); });
  EXPECT_NE(found.sentence.find("Use co_await"), std::string::npos) << found.sentence;
}

TEST(process, must_stop_and_recover) {
  const auto endless = [](context& c) -> main_task {
    for (;;)
      co_await c.sleep(1s);
  };
  EXPECT_EQ(finding_in(endless).claim, "processes stop");
  EXPECT_EQ(
      finding_in([](context&) -> main_task { co_return absl::DataLossError("torn"); }).claim,
      "processes recover");
}

atomix::task<> echo(std::shared_ptr<atomix::channel> with) {
  for (;;) {
    const auto got = co_await with->receive();
    if (!got.ok() || !with->send(*got).ok()) co_return;
  }
}

main_task serve_echoes(context& c) {
  const auto port = c.name() == "c1" ? *c.listen("127.0.0.1:7") : nullptr;
  while (port != nullptr && !c.stopping()) {
    const auto accepted = co_await c.within(1s, port->accept());
    if (accepted.ok()) c.spawn(echo(*accepted));
  }
  co_return absl::OkStatus();
}

main_task ask_for_echoes(context& c) {
  const auto to = co_await c.connect("localhost:7");
  if (!to.ok()) co_return to.status();
  for (int i = 0; !c.stopping(); ++i) {
    (*to)->send(std::to_string(i)).IgnoreError();
    const auto got = co_await c.within(5s, (*to)->receive());
    if (!got.ok()) co_return got.status();
    c.require(*got == std::to_string(i), "echoes keep their order");
    c.log("echo");
    co_await c.sleep(50ms);
  }
  co_return absl::OkStatus();
}

TEST(process, channels_work_over_loopback_under_faults) {
  std::map<std::string, int> echoes;
  const auto what = [&] {
    return simulated::experiment{}
        .process("server", serve_echoes)
        .process("client", ask_for_echoes)
        .log_invariant("counted", [&](const auto& line) { return ++echoes[line.process] > 0; });
  };
  const auto r = simulated::check(what, without_shrinking(30));
  ASSERT_TRUE(r.ok()) << r;
  EXPECT_GT(echoes["c2"], 100);
  EXPECT_TRUE(r.sums.faults.contains("process-kill"));
}

atomix::task<> log_on_a_rare_path(context& c) {
  c.sometimes(true, "it is called");
  if (c.rarely("path")) c.log("rare");
  co_await c.sleep(1ms);
}

TEST(client_program, reports_lines_and_claims_as_a_process_does) {
  const auto what = [] {
    return simulated::experiment{}
        .program("p", [](simulated::client& c) { return log_on_a_rare_path(c); })
        .log_invariant("nothing is rare", [](const auto& line) { return line.text != "rare"; });
  };
  const auto r = simulated::check(what, without_shrinking(30, "none"));
  ASSERT_FALSE(r.ok());
  EXPECT_EQ(r.found->claim, "nothing is rare");
  EXPECT_GT(r.sums.sometimes.at("it is called"), 0U);
}

TEST(process, runs_no_code_after_it_is_killed) {
  int broken = 0;
  const auto waits = [&](context& c) -> main_task {
    c.stop_requested().then([&](const absl::Status& how) { broken += how.ok() ? 0 : 1; });
    co_return co_await c.stop_requested();
  };
  EXPECT_EQ(finding_in(waits, "process-kill").claim, "");
  EXPECT_EQ(broken, 0);
}

TEST(process, may_be_killed_while_it_holds_a_lock) {
  const auto holds = [](context& c) -> main_task {
    const auto lock = c.get<atomix::lock>("one");
    while (!c.stopping()) {
      const auto grant = co_await c.within(2s, lock.acquire());
      co_await c.sleep(100ms);
      if (grant.ok()) (co_await lock.release()).IgnoreError();
    }
    co_return absl::OkStatus();
  };
  const auto what = [&] {
    return simulated::experiment{}.process("p", holds).process_with_replica("p", holds);
  };
  const auto r = simulated::check(what, without_shrinking(40));
  EXPECT_TRUE(r.ok()) << r;
}

TEST(session_of_a_test, ends_on_purpose_and_handles_go_on) {
  const auto body = [](simulated::client& c) -> atomix::task<> {
    const auto hits = c.get<atomix::counter>("hits");
    (co_await hits.get()).IgnoreError();
    const auto pending = hits.increment_and_get();
    c.end_session();
    const auto ended = co_await pending;
    auto later = co_await hits.get();
    // Frames get lost without faults too, which can delay the next session beyond a call's
    // timeout.
    if (absl::IsUnavailable(later.status())) later = co_await hits.get();
    c.require(absl::IsAborted(ended.status()) && later.ok(), "only the pending call fails");
  };
  const auto r = simulated::check(
      [&] { return simulated::experiment{}.program("p", body); }, without_shrinking(2, "none"));
  EXPECT_TRUE(r.ok()) << r;
}

TEST(end_of_a_run, may_come_before_that_of_subscriptions_and_workers) {
  std::vector<atomix::subscription> subscriptions;
  std::vector<atomix::task_worker> workers;
  bool is_resumed = false;
  const auto body = [&](simulated::client& c, const std::function<void()>& done) {
    subscriptions.push_back(c.get<atomix::counter>("hits").on_change([](const auto&) {}));
    workers.push_back(
        c.get<atomix::tasks<>>("jobs").work([](const auto&) { return absl::OkStatus(); }));
    c.call_after(1h, [&] { is_resumed = true; }).detach();
    done();
  };
  const auto r = simulated::check(
      [&] { return simulated::experiment{}.callbacks("p", body); }, without_shrinking(2));
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_FALSE(is_resumed);
}

TEST(linearizability_of, finds_a_call_that_swaps_fields_unless_the_generator_hides_it) {
  const auto swapped = [](handle& h, const proto::Transfer& op) {
    return h.transfer(op.to(), op.from(), op.cents());
  };
  const auto bad = simulated::check(
      simulated::linearizability_of<machine, handle>(swapped), without_shrinking(5));
  ASSERT_FALSE(bad.ok());
  EXPECT_EQ(bad.found->claim, "a call is one operation");
  const auto to_oneself =
      rc::gen::map(simulated::operations<proto::Transfer>(), [](proto::Transfer op) {
        op.set_to(op.from());
        return op;
      });
  const auto good = simulated::check(
      simulated::linearizability_of<machine, handle>(swapped, to_oneself), without_shrinking(30));
  EXPECT_TRUE(good.ok()) << good;
  EXPECT_GT(good.sums.acknowledged, 1000U);
}

}  // namespace
}  // namespace bank::process_test
