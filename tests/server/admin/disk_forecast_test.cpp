// SPDX-License-Identifier: Apache-2.0
#include "server/admin/disk_forecast.hpp"

#include <gtest/gtest.h>

#include <cmath>

namespace atomix::server {
namespace {

TEST(disk_forecast, follows_the_trend_through_cuts_of_the_log) {
  disk_forecast forecast;
  double left_s = 0;
  for (int s = 0; s <= 50'000; s += 10)
    left_s = forecast.seconds_left(s, 1e11 - 1e5 * s - 1e6 * (s % 200));
  EXPECT_NEAR(left_s, 950'000, 10'000);
}

TEST(disk_forecast, forgets_growth_that_has_ended) {
  disk_forecast forecast;
  EXPECT_TRUE(std::isinf(forecast.seconds_left(0, 2e9)));
  EXPECT_DOUBLE_EQ(forecast.seconds_left(100, 1e9), 100);
  EXPECT_TRUE(std::isinf(forecast.seconds_left(30'000, 1e9)));
}

}  // namespace
}  // namespace atomix::server
