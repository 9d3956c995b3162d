// SPDX-License-Identifier: Apache-2.0
// libraft under faults. All tests run one experiment, and differ only in their adapter.
#include <atomix/testing.hpp>
#include <gtest/gtest.h>

#include <cstdio>
#include <iostream>
#include <map>

#include "programs.hpp"

namespace libraft_example {
namespace {

namespace testing = atomix::testing;
using namespace std::chrono_literals;

// `format` reads two numbers from a log line. Equal first numbers must have equal second ones.
auto servers_agree(const char* format) {
  return [format, seen = std::map<long, long>{}](const testing::log_line& line) mutable {
    long key = 0;
    long value = 0;
    if (std::sscanf(line.text.c_str(), format, &key, &value) != 2) return true;
    return seen.try_emplace(key, value).first->second == value;
  };
}

// Drawn faults hit every run. These steps add the moments that are hard for Raft.
void aim_faults(testing::experiment& e) {
  // In the first elections the voters restart, and the winner is not heard.
  e.step({.fault = "kill", .targets = {"voter"}, .when = "voter", .length = 10ms, .times = 4});
  e.step(
      {.fault = "isolate", .targets = {"leader"}, .when = "leader", .length = 600ms, .times = 2});
  // New leaders take a few calls, and lose their followers.
  e.step(
      {.fault = "partition",
       .targets = {"leader"},
       .others = {"server"},
       .when = "leader",
       .after = 120ms,
       .length = 500ms,
       .times = 16});
  // The power fails while writes wait for slow disks.
  e.step({.fault = "slow-disk", .targets = {"server"}, .at = 17s, .length = 1s});
  e.step({.fault = "power-cut", .targets = {"server"}, .at = 17'900ms, .length = 100ms});
}

testing::experiment replicated_register(variant kind) {
  testing::experiment e;
  e.without_cluster()
      .nodes("server", 3, [kind](atomix::context& c) { return serve(c, kind); })
      .nodes("user", 3, use, {.faults = false})
      .nodes("checker", 1, check_recovery, {.faults = false, .after_faults = true})
      .describe_messages(describe)
      .linearizable("register", "register", 0)
      .log_invariant("one leader per term", servers_agree("term %ld is led by %ld"))
      .log_invariant("servers apply the same commands", servers_agree("command %ld leaves %ld"))
      .sometimes("a new leader takes over")
      .sometimes("a log is truncated")
      .sometimes("a snapshot is installed")
      .sometimes("a server starts from a snapshot");
  aim_faults(e);
  return e;
}

testing::result check(variant kind, std::size_t runs = 200) {
  return testing::check([kind] { return replicated_register(kind); }, {.runs = runs});
}

TEST(libraft, survives_faults) {
  const testing::result r = check(variant::correct);
  ASSERT_TRUE(r.ok()) << r;
  std::cout << r;
}

// Run these with --gtest_also_run_disabled_tests to see failures.
TEST(wrong_adapter, DISABLED_confirms_before_sync) {
  const testing::result r = check(variant::confirms_before_sync);
  ASSERT_TRUE(r.ok()) << r;
}

TEST(wrong_adapter, DISABLED_forgets_its_vote) {
  const testing::result r = check(variant::forgets_its_vote);
  ASSERT_TRUE(r.ok()) << r;
}

// The library's own bugs: see README.md.
TEST(library_bug, DISABLED_commits_an_entry_of_an_earlier_term) {
  const testing::result r = check(variant::without_commit_guard, 1000);
  ASSERT_TRUE(r.ok()) << r;
}

TEST(library_bug, DISABLED_acknowledges_stale_entries) {
  const testing::result r = check(variant::without_reply_guard, 1000);
  ASSERT_TRUE(r.ok()) << r;
}

}  // namespace
}  // namespace libraft_example
