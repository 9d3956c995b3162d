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

  /// Ends a pass through the log at entry 6.
  void become_quiet() {
    subject.note_change(index_t{5});
    own(6, 0);
  }
  quiet_round next_round() { return subject.take_quiet_round(100).value_or(quiet_round{}); }
  static state_hashes hashes_of(const quiet_round& round, std::uint64_t hash) {
    return {index_t{6}, {{1, hash}}, true, round};
  }
  nodes own_quietly(
      const quiet_round& round, std::uint64_t hash, std::optional<slice_start> next = {}) {
    return subject.add_own({hashes_of(round, hash), {"r"}, round.from, std::move(next)});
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

TEST_F(compared_states, quiet_rounds_repeat_all_slices_while_no_pass_is_due) {
  EXPECT_FALSE(subject.take_quiet_round(100)) << "there is no resource";
  become_quiet();
  for (const std::string_view position : {"", "middle", "", "middle", ""}) {
    const quiet_round round = next_round();
    EXPECT_EQ(round.from.position, position);
    EXPECT_EQ(round.from.bytes, 100U);
    own_quietly(
        round, 0, position.empty() ? std::optional{slice_start{1, "middle"}} : std::nullopt);
    EXPECT_FALSE(subject.take_request()) << "nothing is written";
  }
  subject.note_change(index_t{7});
  EXPECT_FALSE(subject.take_quiet_round(100));
  EXPECT_EQ(subject.take_request().value_or(slice_start{9, ""}).resource, 0U);
  own(8, 0);
  EXPECT_EQ(next_round().from, (slice_start{0, "", 100}));
}

TEST_F(compared_states, hashes_of_other_rounds_at_the_same_index_are_not_compared) {
  become_quiet();
  const quiet_round round = next_round();
  own_quietly(round, 10);
  EXPECT_EQ(other(n2, 6, 0), nodes{}) << "the slice of the entry";
  EXPECT_EQ(subject.add(n2, hashes_of({round.number, {1, "middle", 100}}, 20)), nodes{});
  EXPECT_EQ(subject.add(n2, hashes_of(next_round(), 20)), nodes{});
  EXPECT_EQ(subject.add(n2, hashes_of(round, 20)), nodes{n2});
}

TEST_F(compared_states, a_quiet_round_outvotes_a_member_and_causes_one_pass_through_the_log) {
  become_quiet();
  for (const bool is_new : {true, false}) {
    const quiet_round round = next_round();
    own_quietly(round, 10);
    subject.add(n2, hashes_of(round, 20));
    subject.add(n3, hashes_of(round, 20));
    EXPECT_EQ(subject.majority_against(index_t{6}, voters, round).members, (nodes{n2, n3}));
    EXPECT_EQ(subject.take_request().has_value(), is_new);
    own(6, 0);
  }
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
