// SPDX-License-Identifier: Apache-2.0
// Tests that fail, for replay_test.py: all with the same name of a program and the same seed.
#include "sim/testing/testing.hpp"

#include <gtest/gtest.h>

#include <string>

namespace {

namespace simulated = atomix::testing;

/// Has nothing to fail.
simulated::result harmless() {
  const auto make = [] {
    return simulated::experiment{}.program("look", [](simulated::client& c) -> simulated::task<> {
      static_cast<void>(co_await c.after(std::chrono::milliseconds{1}));
    });
  };
  simulated::options how;
  how.runs = 2;
  how.time = std::chrono::seconds{1};
  return simulated::check(make, how);
}

/// Breaks `claim` at the first call.
simulated::result failure_of(const std::string& claim) {
  const auto make = [claim] {
    const auto body = [claim](simulated::client& c) -> simulated::task<> {
      c.require(false, claim);
      co_return;
    };
    return simulated::experiment{}.program("pay", body);
  };
  simulated::options how;
  how.runs = 20;
  how.time = std::chrono::seconds{1};
  how.faults = "none";
  return simulated::check(make, how);
}

TEST(shop, opens) {
  const auto r = failure_of("it opens");
  ASSERT_TRUE(r.ok()) << r;
}

TEST(shop, opens_and_closes) {
  const auto r = failure_of("it closes");
  EXPECT_TRUE(r.ok()) << r;
  const auto again = failure_of("it opens once more");
  EXPECT_TRUE(again.ok()) << again;
}

TEST(shop, counts_and_pays) {
  const auto counted = harmless();
  ASSERT_TRUE(counted.ok()) << counted;
  const auto r = failure_of("it pays");
  ASSERT_TRUE(r.ok()) << r;
}

TEST(shop, DISABLED_sells) {
  const auto r = failure_of("it sells");
  ASSERT_TRUE(r.ok()) << r;
}

class customers : public testing::TestWithParam<int> {};
TEST_P(customers, pay) {
  const auto r = failure_of("number " + std::to_string(GetParam()) + " pays");
  ASSERT_TRUE(r.ok()) << r;
}
INSTANTIATE_TEST_SUITE_P(all, customers, testing::Values(1, 2));

}  // namespace
