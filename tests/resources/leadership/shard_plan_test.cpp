// SPDX-License-Identifier: Apache-2.0
// Plans are even, move as little as possible, and stay the same while members follow them.
#include "resources/leadership/shard_plan.hpp"

#include "raft/base/prng.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>

namespace atomix::resources::shard_plan_test {
namespace {

std::size_t moved_between(
    const std::vector<shard_list>& before, const std::vector<shard_list>& now) {
  std::size_t moved = 0;
  for (std::size_t member = 0; member < now.size(); ++member) {
    for (const std::size_t shard : now[member])
      moved += std::ranges::binary_search(before[member], shard) ? 0U : 1U;
  }
  return moved;
}

void expect_even_and_whole(std::size_t count, const std::vector<shard_list>& plan) {
  shard_list all;
  for (const shard_list& part : plan) {
    EXPECT_LE(part.size() - (count / plan.size()), 1U);
    all.insert(all.end(), part.begin(), part.end());
  }
  std::ranges::sort(all);
  shard_list wanted(count);
  std::iota(wanted.begin(), wanted.end(), 0U);
  EXPECT_EQ(all, wanted);
}

void let_members_come_and_go(std::size_t count, prng& rng) {
  std::vector<shard_list> plan = plan_shards(count, {shard_list{}});
  for (int step = 0; step < 200; ++step) {
    std::vector<shard_list> claims = plan;
    std::size_t needed = count / (plan.size() + 1);
    if (plan.size() == 1 || rng.chance(1, 2)) {
      claims.emplace_back();
    } else {
      const auto gone = claims.begin() + static_cast<std::ptrdiff_t>(rng.below(claims.size()));
      needed = gone->size();
      claims.erase(gone);
    }
    plan = plan_shards(count, claims);
    expect_even_and_whole(count, plan);
    EXPECT_EQ(moved_between(claims, plan), needed);
    // One member has published its new part, and the others have not.
    const std::size_t first = rng.below(plan.size());
    claims[first] = plan[first];
    EXPECT_EQ(plan_shards(count, claims), plan);
  }
}

TEST(shard_plan, members_that_come_and_go_move_only_their_own_part) {
  prng rng{1};
  for (const std::size_t count : {1U, 5U, 16U, 100U})
    let_members_come_and_go(count, rng);
}

TEST(shard_plan, only_a_claim_is_read_as_one) {
  EXPECT_EQ(
      shard_claim::parse(shard_claim{16, {0, 7}}.text()).value_or(shard_claim{}).shards,
      (shard_list{0, 7}));
  for (const char* other : {"", "10.0.0.1:80", "16 shards: 16", "16 shards: x"})
    EXPECT_FALSE(shard_claim::parse(other).has_value()) << other;
}

}  // namespace
}  // namespace atomix::resources::shard_plan_test
