// SPDX-License-Identifier: Apache-2.0
// A test program that defines a function which atomix::testing replaces. It links, and its own
// definition counts.
#include "sim/testing/testing.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <ctime>

extern "C" time_t time(time_t* timer) noexcept {
  if (timer != nullptr) *timer = 42;
  return 42;
}

namespace atomix::testing {
namespace {

bool has_virtual_clock = false;

task<absl::Status> read_clocks(context& c) {
  EXPECT_EQ(std::time(nullptr), 42);
  const auto before = std::chrono::steady_clock::now();
  co_await c.sleep(std::chrono::seconds{3});
  has_virtual_clock = std::chrono::steady_clock::now() - before > std::chrono::seconds{2};
  co_return co_await c.stop_requested();
}

TEST(own_time, counts_in_a_node_and_the_other_clocks_stay_virtual) {
  options how;
  how.runs = 1;
  how.time = std::chrono::seconds{5};
  how.faults = "none";
  how.directory = "";
  const auto make = [] {
    return experiment{}.without_cluster().nodes("node", 1, read_clocks);
  };
  static_cast<void>(run(make, how));
  EXPECT_TRUE(has_virtual_clock);
}

}  // namespace
}  // namespace atomix::testing
