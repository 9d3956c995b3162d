// SPDX-License-Identifier: Apache-2.0
#include "actors/node/state/member_clocks.hpp"

#include <gtest/gtest.h>

namespace atomix::actors::member_clocks_test {
namespace {

constexpr node_id self{1};
constexpr node_id second{2};
constexpr node_id third{3};

TEST(member_clocks, one_clock_that_is_ahead_is_never_the_time_of_a_majority) {
  const std::set<node_id> all{self, second, third};
  member_clocks clocks;
  EXPECT_EQ(clocks.reached_by_majority({all, self}, 900'000, 0), std::nullopt);
  clocks.on_reading(second, {1'000}, 0);
  EXPECT_EQ(clocks.reached_by_majority({all, self}, 900'000, 50), 1'050U);
  clocks.on_reading(third, {1'100}, 50);
  EXPECT_EQ(clocks.reached_by_majority({all, self}, 900'000, 50), 1'100U);
  EXPECT_EQ(clocks.reached_by_majority({all, self}, 5, 50), 1'050U) << "nor one that is behind";
  EXPECT_EQ(clocks.own_offset({second, third}, 1'070, 50), 0);
  EXPECT_EQ(clocks.own_offset({second, third}, 900'000, 50), 898'900);
}

TEST(member_clocks, a_silent_voter_does_not_count) {
  const std::set<node_id> all{self, second, third};
  member_clocks clocks;
  clocks.on_reading(second, {1'000}, 0);
  EXPECT_EQ(clocks.reached_by_majority({all, self}, 7'000, 0), 1'000U);
  EXPECT_EQ(clocks.reached_by_majority({all, self}, 70'000, 60'000), std::nullopt);
}

}  // namespace
}  // namespace atomix::actors::member_clocks_test
