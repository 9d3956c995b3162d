// SPDX-License-Identifier: Apache-2.0
// Verdicts, the summary, jobs and shards. Tests that die are in dying_experiments.cpp.
#include "sim/testing/testing.hpp"

#include <absl/strings/match.h>
#include <gtest/gtest.h>

#include <chrono>
#include <csignal>
#include <ctime>
#include <exception>
#include <functional>
#include <future>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "tests/sim/testing/variable.hpp"

namespace campaigns {

namespace simulated = atomix::testing;
using atomix::context;
using bank::variable;
using main_task = atomix::task<absl::Status>;
using namespace std::chrono_literals;

simulated::options short_runs(std::size_t runs, const char* faults = "none") {
  return {.runs = runs, .time = 2s, .faults = faults, .shrink_runs = 20, .directory = ""};
}

/// Two nodes call `step` every 100 ms.
simulated::experiment stepping(const std::function<void(context&)>& step) {
  return simulated::experiment{}.without_cluster().nodes(
      "node", 2, [step](context& c) -> main_task {
        while (!c.stopping()) {
          co_await c.sleep(100ms);
          step(c);
        }
        co_return absl::OkStatus();
      });
}

void expect_said(const simulated::result& r, const std::string& words) {
  EXPECT_TRUE(absl::StrContains(r.text(), words)) << words << " is not in\n" << r;
}

simulated::experiment misnamed() {
  const auto write = [](context& c) {
    c.call("Register", "write", 1).returned();
  };
  return stepping(write).linearizable("register", "register");
}

simulated::experiment hopeful() {
  const auto hope = [](context& c) {
    c.sometimes(true, "it steps");
    c.sometimes(false, "pigs fly");
  };
  return stepping(hope).sometimes("it gets there");
}

simulated::experiment busy() {
  const auto write = [](context& c) {
    c.call("register", "write", 1).returned();
    c.call("other", "write", 1).returned();
    c.sometimes(c.random().chance(1, 2), "heads");
  };
  return stepping(write).linearizable("register", "register").unchecked("oth*");
}

simulated::experiment unlucky() {
  return stepping([](context& c) { c.require(!c.random().chance(1, 600), "it is lucky"); });
}

TEST(verdict, fails_a_model_without_calls_and_names_the_objects) {
  const auto r = simulated::check(misnamed, short_runs(2));
  ASSERT_FALSE(r.ok());
  EXPECT_EQ(r.found->claim, simulated::unused_model_claim);
  EXPECT_TRUE(absl::StrContains(r.found->sentence, "\"register\"")) << r;
  EXPECT_TRUE(absl::StrContains(r.found->sentence, "'Register'")) << r;
}

TEST(verdict, fails_a_sometimes_that_never_held) {
  const auto r = simulated::check(hopeful, short_runs(2));
  ASSERT_FALSE(r.ok());
  EXPECT_EQ(r.found->claim, simulated::sometimes_claim);
  expect_said(r, R"(no run made "it gets there", "pigs fly" true)");
  expect_said(r, "\"it steps\" " + std::to_string(r.sums.sometimes.at("it steps")));
}

TEST(verdict, of_a_part_of_a_campaign_needs_only_one_model_and_no_sometimes) {
  const auto with_idle_model = [] {
    return busy().linearizable("idle", "register");
  };
  EXPECT_TRUE(simulated::check(with_idle_model, short_runs(2)).is_unknown());
  for (const auto& [name, value] : {std::pair{"ATOMIX_SEED", "5"}, {"ATOMIX_SHARD", "1/2"}}) {
    const variable part{name, value};
    const auto model = simulated::check(with_idle_model, short_runs(2));
    const auto claim = simulated::check(hopeful, short_runs(2));
    EXPECT_TRUE(model.ok() && claim.ok()) << model << claim;
    expect_said(model, "warning: the model of \"idle\"");
    expect_said(claim, "warning: no run made");
    EXPECT_TRUE(simulated::check(misnamed, short_runs(2)).is_unknown());
  }
  EXPECT_TRUE(simulated::run(hopeful, short_runs(1)).ok());
}

/// Answers no call in `silent` of 100 runs.
simulated::experiment_maker silent_in(std::uint64_t silent) {
  const auto main = [silent](context& c) -> main_task {
    const bool answers = !c.random().chance(silent, 100);
    while (!c.stopping()) {
      atomix::observed write = c.call("register", "write", 1);
      co_await c.sleep(1s);
      if (answers) write.returned();
    }
    co_return absl::OkStatus();
  };
  return [main] {
    return simulated::experiment{}.without_cluster().nodes("node", 1, main).unchecked("register");
  };
}

TEST(verdict, is_unknown_with_many_inconclusive_runs_and_names_the_first) {
  const auto few = simulated::check(silent_in(3), short_runs(100));
  EXPECT_TRUE(few.ok() && few.inconclusive != 0) << few;
  const auto many = simulated::check(silent_in(25), short_runs(100));
  ASSERT_TRUE(many.is_unknown()) << many;
  expect_said(many, "of 100 runs are inconclusive, and at most 8 may be. The first: seed ");
  expect_said(many, "ATOMIX_SEED=");
}

TEST(verdict, of_one_inconclusive_run_is_unknown_however_it_is_run) {
  const auto make = silent_in(100);
  EXPECT_TRUE(simulated::run(make, short_runs(1)).is_unknown());
  EXPECT_TRUE(simulated::run(make, simulated::draw_plan(make, short_runs(1))).is_unknown());
  const auto failing = [] {
    const auto fail = [](context& c) -> main_task {
      co_await c.sleep(1s);
      c.require(false, "it works");
      co_return absl::OkStatus();
    };
    return simulated::experiment{}.without_cluster().nodes("node", 1, fail);
  };
  const auto replayed = simulated::replay(make, simulated::check(failing, short_runs(1)).repro);
  EXPECT_TRUE(replayed.is_unknown()) << replayed;
  const variable seed{"ATOMIX_SEED", "5"};
  EXPECT_TRUE(simulated::check(make, short_runs(9)).is_unknown());
}

TEST(verdict, is_unknown_if_a_named_fault_has_no_effect_in_a_hundred_runs) {
  const auto r = simulated::check(busy, short_runs(100, "fail-sync,kill"));
  ASSERT_TRUE(r.is_unknown()) << r;
  expect_said(r, "these faults had no effect in any run: fail-sync\n");
}

TEST(verdict, of_a_failure_that_does_not_repeat_is_determinism) {
  int made = 0;
  const auto make = [&made] {
    // Two are made to look at, and two for the first seed.
    return stepping([is_bad = ++made == 6](context& c) { c.require(!is_bad, "it works"); });
  };
  const auto r = simulated::check(make, short_runs(5));
  ASSERT_FALSE(r.ok());
  EXPECT_EQ(r.found->claim, "determinism");
  EXPECT_FALSE(r.smallest.has_value());
  expect_said(r, "the first play violated \"it works\"");
  expect_said(r, "ATOMIX_SEED=3 ");
}

TEST(summary, tells_faults_with_and_without_effect) {
  const auto idle = simulated::check(busy, short_runs(10, "fail-sync"));
  ASSERT_TRUE(idle.is_unknown()) << idle;
  expect_said(idle, "\n  without effect: fail-sync\n");
  expect_said(idle, "unknown: no fault had any effect");
  const auto r = simulated::check(busy, short_runs(10, "fail-sync,kill"));
  expect_said(r, "\n  faults: kill ");
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_FALSE(absl::StrContains(r.text(), "elections")) << r;
}

TEST(summary, counts_neither_repeats_nor_shrinking) {
  const auto make = [] {
    return stepping([](context& c) {
      c.sometimes(true, "it steps");
      c.require(false, "it works");
    });
  };
  const auto r = simulated::check(make, short_runs(1));
  ASSERT_TRUE(r.smallest.has_value()) << r;
  EXPECT_EQ(r.sums.sometimes, simulated::run(make, short_runs(1)).sums.sometimes);
}

TEST(jobs, do_not_change_the_result) {
  for (const auto& make : {busy, unlucky, misnamed}) {
    simulated::options how = short_runs(40, "all");
    const auto alone = simulated::check(make, how);
    EXPECT_GT(alone.runs, 1U) << alone;
    EXPECT_EQ(alone.ok(), make == busy) << alone;
    for (const std::size_t jobs : {1U, 5U}) {
      how.jobs = jobs;
      const auto r = simulated::check(make, how);
      EXPECT_EQ(r.text() + r.repro, alone.text() + alone.repro);
      EXPECT_EQ(r.trace_hash, alone.trace_hash);
      EXPECT_EQ(r.sums.checked_calls, alone.sums.checked_calls);
    }
  }
}

TEST(jobs, find_a_static_variable) {
  const auto make = [] {
    return stepping([](context& c) {
      static int steps = 0;
      c.require(++steps != 3, "it works");
    });
  };
  const variable jobs{"ATOMIX_JOBS", "2"};
  EXPECT_EQ(simulated::check(make, short_runs(3)).found.value().claim, "determinism");
}

TEST(jobs, take_a_long_run_for_no_hang) {
  const auto compute = [](context&) {
    const std::clock_t end = std::clock() + (CLOCKS_PER_SEC / 250);
    while (std::clock() < end) {
    }
  };
  const auto make = [&] {
    return stepping(compute);
  };
  const variable jobs{"ATOMIX_JOBS", "1"};
  const variable limit{"ATOMIX_HANG_MS", "200"};
  const auto r = simulated::check(make, short_runs(1));
  EXPECT_TRUE(r.ok()) << r;
}

TEST(shards, add_up_to_the_campaign) {
  const auto whole = simulated::check(busy, short_runs(8));
  std::uint64_t heads = 0;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> runs_and_last_seeds;
  for (const char* name : {"1/3", "2/3", "3/3"}) {
    const variable shard{"ATOMIX_SHARD", name};
    const auto r = simulated::check(busy, short_runs(8));
    heads += r.sums.sometimes.at("heads");
    runs_and_last_seeds.emplace_back(r.runs, r.seed);
  }
  EXPECT_EQ(heads, whole.sums.sometimes.at("heads"));
  EXPECT_EQ(runs_and_last_seeds, (decltype(runs_and_last_seeds){{3, 7}, {3, 8}, {2, 6}}));
  const variable shard{"ATOMIX_SHARD", "3/3"};
  expect_said(simulated::check(busy, short_runs(2)), "unknown: no run was played");
}

TEST(campaign, refuses_wrong_variables) {
  for (const auto& [name, value] :
       {std::pair{"ATOMIX_SHARD", "0/4"},
        {"ATOMIX_SHARD", "5/4"},
        {"ATOMIX_SHARD", "3"},
        {"ATOMIX_JOBS", "many"},
        {"ATOMIX_HANG_MS", "0"}}) {
    const variable wrong{name, value};
    const auto r = simulated::check(busy, short_runs(1));
    EXPECT_EQ(r.found.value().claim, "options");
    expect_said(r, name);
  }
}

TEST(campaign, runs_on_several_threads_and_restores_the_handlers) {
  const auto handlers = [] {
    struct sigaction present = {};
    ::sigaction(SIGSEGV, nullptr, &present);
    stack_t stack{};
    ::sigaltstack(nullptr, &stack);
    return std::tuple{present.sa_handler, std::get_terminate(), stack.ss_sp};
  };
  const auto before = handlers();
  const auto run_one = [](std::size_t jobs) {
    simulated::options how = short_runs(10, "all");
    how.jobs = jobs;
    return simulated::check(busy, how).text();
  };
  const std::string expected = run_one(0);
  std::vector<std::future<std::string>> others;
  for (const std::size_t jobs : {0U, 2U, 0U, 2U})
    others.push_back(std::async(std::launch::async, run_one, jobs));
  for (auto& other : others)
    EXPECT_EQ(other.get(), expected);
  EXPECT_TRUE(handlers() == before);
}

}  // namespace campaigns
