// SPDX-License-Identifier: Apache-2.0
#include "actors/node/disk_comparison.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <vector>

namespace atomix::actors::disk_comparison_test {
namespace {

constexpr node_id fast{2};
constexpr node_id slow{3};
constexpr index_t last{10};

disk_comparison::time_point at_ms(int ms) {
  return disk_comparison::time_point{std::chrono::milliseconds{ms}};
}

TEST(disk_comparison, a_follower_is_faster_once_the_leader_has_waited_three_times_as_long) {
  disk_comparison disks;
  disks.look(at_ms(100), at_ms(0), last, {{fast, {last}}, {slow, {index_t{9}}}});
  EXPECT_TRUE(disks.faster().empty());
  disks.look(at_ms(500), at_ms(0), last, {{fast, {last}}, {slow, {last}}});
  EXPECT_EQ(disks.faster(), std::vector{fast});
  disks.look(at_ms(1'500), at_ms(0), last, {{fast, {last}}, {slow, {last}}});
  EXPECT_EQ(disks.faster(), (std::vector{fast, slow}));
}

TEST(disk_comparison, each_save_is_judged_by_itself) {
  disk_comparison disks;
  disks.look(at_ms(10), at_ms(0), last, {{fast, {last}}});
  disks.look(at_ms(900), at_ms(100), last.next(), {{fast, {last}}});
  EXPECT_TRUE(disks.faster().empty());
}

}  // namespace
}  // namespace atomix::actors::disk_comparison_test
