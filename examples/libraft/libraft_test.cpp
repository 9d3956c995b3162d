// SPDX-License-Identifier: Apache-2.0
// libraft under faults. All tests play one experiment, and differ only in their adapter.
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

testing::experiment replicated_register(variant kind) {
  return testing::experiment{}
      .without_cluster()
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
}

testing::result check(variant kind) {
  return testing::check([kind] { return replicated_register(kind); }, {.runs = 200});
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

}  // namespace
}  // namespace libraft_example
