// SPDX-License-Identifier: Apache-2.0
#include "actors/node/independence.hpp"

#include <gtest/gtest.h>

namespace atomix::actors {
namespace {

struct independent_state : testing::Test {
  static constexpr node_id n2{2};
  static constexpr node_id n3{3};

  /// Returns what the member says of itself with this half of a pass.
  bool half(int number, const std::set<node_id>& agreeing) {
    const slice_start middle{1, "middle"};
    hashed_slice own{{}, {}, number == 1 ? slice_start{} : middle, {}, loaded};
    if (number == 1) own.next = middle;
    subject.note_slice(own, voters);
    for (const node_id other : agreeing)
      subject.note_agreement(own, other);
    return subject.holds();
  }

  std::set<node_id> voters{n2, n3};
  index_t loaded{5};
  independence subject;
};

TEST_F(independent_state, is_one_that_was_never_loaded) {
  loaded = {};
  EXPECT_TRUE(half(1, {}));
}

TEST_F(independent_state, needs_a_whole_pass_with_every_voter) {
  half(2, {n2, n3});
  EXPECT_FALSE(half(1, {n2})) << "the first half was missed";
  half(2, {n2, n3});
  EXPECT_FALSE(half(1, {n3}));
  subject.note_difference(n3);
  half(2, {n3});
  EXPECT_FALSE(half(1, {n3}));
  half(2, {n3});
  EXPECT_TRUE(half(1, {}));
}

TEST_F(independent_state, lasts_until_the_next_snapshot_is_loaded) {
  half(1, {n2, n3});
  half(2, {n2, n3});
  EXPECT_TRUE(half(1, {}));
  voters.insert(node_id{4});
  EXPECT_TRUE(half(2, {}));
  voters = {n2, n3};
  loaded = index_t{9};
  EXPECT_FALSE(half(1, {}));
}

}  // namespace
}  // namespace atomix::actors
