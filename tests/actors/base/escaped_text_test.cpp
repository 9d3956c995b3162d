// SPDX-License-Identifier: Apache-2.0
#include "actors/base/escaped_text.hpp"

#include <gtest/gtest.h>

namespace atomix::actors {
namespace {

TEST(escaped_text, stays_on_one_line) {
  EXPECT_EQ(escaped("n1"), "n1");
  EXPECT_EQ(escaped("a\nb\x1b[2J\x7f"), "a\\x0ab\\x1b[2J\\x7f");
  EXPECT_EQ(escaped("\xc3\xa4 \xc2\x9b\x32J"), "\xc3\xa4 \\xc2\\x9b2J");
}

TEST(escaped_text, keeps_characters_beside_the_controls) {
  EXPECT_EQ(escaped("\xc2\xa0\xe2\x82\xac"), "\xc2\xa0\xe2\x82\xac");
}

TEST(escaped_text, is_cut_between_characters) {
  EXPECT_EQ(escaped("abcdef", 4), "abcd... (2 more bytes)");
  EXPECT_EQ(escaped("abc\xc3\xa4", 4), "abc... (2 more bytes)");
  EXPECT_EQ(escaped("\x80\x80\x80", 2), "... (3 more bytes)");
}

}  // namespace
}  // namespace atomix::actors
