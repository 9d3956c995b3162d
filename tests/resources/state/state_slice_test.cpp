// SPDX-License-Identifier: Apache-2.0
#include "resources/state/state_slice.hpp"

#include "resources/machine/state_hash.hpp"
#include "resources/state/large_map.hpp"

#include "raft/base/prng.hpp"

#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <optional>
#include <set>

namespace atomix::resources {
namespace {

struct tree_node {
  std::string label;
  std::vector<tree_node> children;
  auto state() { return std::tie(label, children); }
};

struct nested_state {
  large_map<std::string, std::map<int, std::deque<std::string>>> deep;
  std::set<std::pair<int, int>> pairs;
  std::multimap<int, int> repeated;
  std::optional<std::vector<int>> perhaps;
  tree_node tree{"root", {{"a", {}}, {"b", {{"c", {}}}}}};
  int own = 0;
  auto state() { return fields(deep, pairs, repeated, perhaps, tree, not_compared{own}); }
};

nested_state drawn_state(prng& rng) {
  nested_state s;
  const auto small = [&rng] {
    return static_cast<int>(rng.below(6));
  };
  std::vector<int> numbers;
  for (std::uint64_t left = rng.below(60); left > 0; --left) {
    const int a = small();
    const int b = small();
    s.deep[std::to_string(a)][b].push_back(std::to_string(left));
    s.pairs.emplace(a, b);
    s.repeated.emplace(a, b);
    numbers.push_back(b);
  }
  if (small() != 0) s.perhaps = numbers;
  return s;
}

TEST(state_slices, joined_are_the_whole_state_and_each_is_bounded) {
  prng rng{1};
  for (int round = 0; round < 200; ++round) {
    const nested_state s = drawn_state(rng);
    const std::size_t budget = rng.below(400);
    state_writer whole{newest_version, state_writer::scope::compared};
    walk_state(s, whole);
    state_writer joined;
    state_position at;
    do {
      state_slice slice{joined, at, budget};
      walk_slice(s, slice);
      ASSERT_LE(slice.spent(), budget + 500);
      ASSERT_TRUE(load_from(saved(slice.next()), at));
    } while (!at.empty());
    ASSERT_EQ(joined.take(), whole.take());
  }
}

TEST(state_slices, end_although_the_state_changes_between_them) {
  prng rng{2};
  for (int round = 0; round < 50; ++round) {
    hashing_walk sink;
    state_position at;
    int slices = 0;
    do {
      state_slice slice{sink, at, 200};
      walk_slice(drawn_state(rng), slice);
      at = slice.next();
      ASSERT_LT(++slices, 1'000);
    } while (!at.empty());
  }
}

TEST(state_shapes, of_a_tree_end) {
  EXPECT_EQ(shape_of<tree_node>(), "{s*^}");
}

}  // namespace
}  // namespace atomix::resources
