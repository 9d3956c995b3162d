// SPDX-License-Identifier: Apache-2.0
// A client's event loop stalls while it holds a grant. The checks pass with the client's timer, and
// fail without it.
#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/run/cluster_system.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"
#include "sim/service/workload/catalog.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::stall_test {
namespace {

constexpr std::uint64_t seeds = 3;

/// Three clients use only this type. They stall in turn, for twice the session timeout.
scenario stalls_of(const std::string& type, std::uint64_t seed) {
  const std::vector<std::string>& names = catalog().programs;
  std::size_t program = 0;
  while (names.at(program) != type && names.at(program) != "atomix." + type)
    ++program;
  scenario made = cluster_scenario();
  made.seed = seed;
  made.time = 10 * second;
  cluster_of(made).replicas = 1;
  cluster_of(made).session_timeout_ms = 500;
  cluster_of(made).clients_reopen = seed % 2;
  prng words{seed};
  for (sim_time at = second; at < made.time; at += 10 * millisecond)
    made.calls.push_back({at, made.calls.size() % 3, program, words.next()});
  for (sim_time at = 2 * second; at + second < made.time; at += 1'100 * millisecond) {
    made.faults.faults.push_back(
        {fault_kind::client_stalled, at, second, made.faults.faults.size()});
  }
  return made;
}

/// The checks that fail if only the event loops notice deadlines.
std::set<std::string> failures_without_timers(const std::string& type, fault_kind kind) {
  run_options options = catalog_run();
  options.about = describe_catalog({.clients_have_timers = false});
  std::set<std::string> checks;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    scenario what = stalls_of(type, seed);
    for (fault& f : what.faults.faults) {
      f.kind = kind;
      f.detail = 1;  // a pause begins at once
    }
    for (const violation& v : run(what, options).violations)
      checks.insert(v.property);
  }
  return checks;
}

class stalled_holder : public testing::TestWithParam<std::string> {};

TEST_P(stalled_holder, is_told_of_its_loss_and_believes_in_nothing) {
  std::uint64_t told = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const run_report report = clean_run(stalls_of(GetParam(), seed));
    told += counts_of(report).probed[static_cast<std::size_t>(probe::stalled_holder_told)];
  }
  EXPECT_GT(told, 0U);
}

TEST_P(stalled_holder, is_found_if_it_has_no_timer) {
  std::set<std::string> checks = failures_without_timers(GetParam(), fault_kind::client_stalled);
  EXPECT_GT(checks.erase("believed grants") + checks.erase("losses are reported"), 0U);
  EXPECT_EQ(checks, std::set<std::string>{});
}

// No notice is due during a pause, so only the rival's grant can show it.
TEST_P(stalled_holder, is_found_by_its_rival_if_it_is_paused_and_has_no_timer) {
  EXPECT_EQ(
      failures_without_timers(GetParam(), fault_kind::client_paused),
      std::set<std::string>{"believed grants"});
}

INSTANTIATE_TEST_SUITE_P(
    types,
    stalled_holder,
    testing::Values("lock", "election", "group", "semaphore", "shared_lock", "tasks", "store"),
    [](const auto& type) { return type.param; });

}  // namespace
}  // namespace atomix::sim::stall_test
