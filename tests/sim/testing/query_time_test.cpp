// SPDX-License-Identifier: Apache-2.0
// `now()` in an atomic query is current, although nothing is written.
#include "sim/testing/testing.hpp"

#include <absl/strings/str_cat.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>

#include "tests/resources/tally_versions.hpp"

namespace atomix::tally {
namespace {

constexpr std::chrono::seconds run_time{10};

// Requires that the log time has moved by at least `least_ms` in a second.
testing::task<> compare_times(testing::client& c, std::int64_t least_ms, int& comparisons) {
  const auto log_clock = c.get<client_handle>("clock");
  const auto before = co_await log_clock.sum();
  static_cast<void>(co_await c.after(std::chrono::seconds{1}));
  const auto after = co_await log_clock.sum();
  // The end of each run may cut the leader off, which stops the log time.
  if (!before.ok() || !after.ok() || c.now() >= run_time) co_return;
  ++comparisons;
  c.require(*after - *before >= least_ms, "time passes", absl::StrCat(*before, " and ", *after));
}

void expect_time_to_pass(const char* faults, std::int64_t least_ms) {
  testing::options how;
  how.runs = 20;
  how.time = run_time;
  how.faults = faults;
  how.shrink_runs = 0;
  how.directory = "";
  int comparisons = 0;
  const auto reading_clients = [&] {
    testing::experiment e;
    e.machine<clock_release>().program(
        "compare", [&](testing::client& c) { return compare_times(c, least_ms, comparisons); });
    return e;
  };
  const auto r = testing::check(reading_clients, how);
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_GT(comparisons, 50);
}

TEST(query_time, is_current_to_within_a_heartbeat) {
  expect_time_to_pass("none", 700);
}

// Log time stops while there is no leader.
TEST(query_time, never_goes_back_under_faults) {
  expect_time_to_pass("all", 0);
}

}  // namespace
}  // namespace atomix::tally
