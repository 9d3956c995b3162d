// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/hash_frames.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace atomix::actors::hash_frames_test {
namespace {

net::frame received(const state_hashes& sent) {
  std::vector<net::frame> frames;
  EXPECT_TRUE(net::frame_parser{}.push(frame_of_hashes(sent), frames).ok());
  return frames.at(0);
}

TEST(hash_frames, only_a_quiet_round_uses_the_new_frame_which_names_the_slice) {
  state_hashes sent{index_t{9}, {{1, 11}, {2, 22}}, true};
  EXPECT_EQ(received(sent).type, net::frame_type::state_hashes);
  EXPECT_FALSE(hashes_in(received(sent)).value_or(sent).quiet);
  sent.quiet = quiet_round{3, {1, "middle", 100}};
  EXPECT_EQ(received(sent).type, net::frame_type::quiet_hashes);
  const state_hashes got = hashes_in(received(sent)).value_or(state_hashes{});
  EXPECT_EQ(got.index, sent.index);
  EXPECT_EQ(got.all, sent.all);
  EXPECT_TRUE(got.is_independent);
  EXPECT_EQ(got.quiet, sent.quiet);
}

TEST(hash_frames, a_frame_without_an_index_is_ignored) {
  EXPECT_FALSE(hashes_in({net::frame_type::quiet_hashes, {}}));
}

}  // namespace
}  // namespace atomix::actors::hash_frames_test
