// SPDX-License-Identifier: Apache-2.0
#include "actors/node/state_comparison.hpp"

#include <gtest/gtest.h>

namespace atomix::actors {
namespace {

struct compared_states : testing::Test {
  using nodes = std::vector<node_id>;
  static constexpr node_id n2{2};
  static constexpr node_id n3{3};

  /// A slice of the one resource "r".
  nodes own(
      std::uint64_t index,
      std::uint64_t hash,
      slice_start from = {},
      std::optional<slice_start> next = {}) {
    return subject.add_own(
        {{index_t{index}, {{1, hash}}}, {"r"}, std::move(from), std::move(next)});
  }
  nodes other(node_id from, std::uint64_t index, std::uint64_t hash) {
    return subject.add(from, {index_t{index}, {{1, hash}}, from != copy});
  }

  const std::set<node_id> voters{node_id{1}, n2, n3};
  node_id copy;  // its state is not independent
  state_comparison subject;
};

TEST_F(compared_states, a_pass_follows_a_change_and_then_ends) {
  EXPECT_FALSE(subject.take_request());
  subject.note_change(index_t{5});
  EXPECT_TRUE(subject.take_request());
  EXPECT_FALSE(subject.take_request()) << "one slice at a time";
  own(6, 0, {}, slice_start{1, "middle"});
  EXPECT_EQ(subject.take_request().value_or(slice_start{}).position, "middle");
  own(7, 0, {1, "middle"});
  EXPECT_FALSE(subject.take_request());
  subject.start_over();
  EXPECT_TRUE(subject.take_request());
}

TEST_F(compared_states, only_a_majority_that_agrees_outvotes_a_member) {
  EXPECT_EQ(other(n2, 6, 20), nodes{});
  EXPECT_EQ(own(6, 10), nodes{n2});
  EXPECT_EQ(subject.differences().at(n2).name, "r");
  EXPECT_EQ(subject.majority_against(index_t{6}, voters).members, nodes{});
  EXPECT_EQ(other(n3, 6, 30), nodes{n3});
  EXPECT_EQ(subject.majority_against(index_t{6}, voters).members, nodes{});
  other(node_id{4}, 6, 30);
  EXPECT_EQ(subject.majority_against(index_t{6}, voters).members, nodes{})
      << "a learner does not count";
  own(7, 10);
  EXPECT_EQ(other(n2, 7, 20), nodes{}) << "it is known already";
  other(n3, 7, 20);
  EXPECT_EQ(subject.majority_against(index_t{7}, voters).members, (nodes{n2, n3}));
}

TEST_F(compared_states, a_majority_with_a_copy_is_not_independent) {
  for (const std::uint64_t index : {6U, 7U}) {
    own(index, 10);
    other(n2, index, 20);
    other(n3, index, 20);
    EXPECT_EQ(subject.majority_against(index_t{index}, voters).is_independent, copy.is_none());
    copy = n3;
  }
}

TEST_F(compared_states, a_difference_stays_until_the_whole_resource_is_equal) {
  const slice_start middle{1, "middle"};
  own(6, 10, {}, middle);
  other(n2, 6, 20);
  std::uint64_t index = 7;
  for (const bool is_first_half : {false, true, false}) {
    EXPECT_TRUE(subject.differences().contains(n2));
    is_first_half ? own(index, 10, {}, middle) : own(index, 10, middle);
    other(n2, index++, 10);
  }
  EXPECT_TRUE(subject.differences().empty());
}

TEST_F(compared_states, a_missing_resource_is_a_difference) {
  own(6, 10);
  subject.add(n2, {index_t{6}, {}});
  subject.add(n3, {index_t{6}, {{1, 10}, {2, 10}}});
  EXPECT_EQ(subject.differences().at(n2).name, "r");
  EXPECT_EQ(subject.differences().at(n3).resource, 2U);
  subject.keep_only({n2});
  EXPECT_EQ(subject.differences().size(), 1U);
}

}  // namespace
}  // namespace atomix::actors
