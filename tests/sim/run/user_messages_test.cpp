// SPDX-License-Identifier: Apache-2.0
#include "sim/world/recording/user_messages.hpp"

#include "sim/service/wire/wire_words.hpp"

#include "net/frame.hpp"

#include <gtest/gtest.h>

#include <string>

namespace atomix::sim::user_messages_test {
namespace {

TEST(user_messages, text_stays_text_and_the_rest_is_hexadecimal) {
  EXPECT_EQ(user_message_words("put größe 1\n", {}), "put größe 1\\x0a");
  EXPECT_EQ(user_message_words("\x01\xff", {}), "0x01ff");
  EXPECT_EQ(user_message_words("", {}), "(empty)");
}

TEST(user_messages, long_ones_are_cut_between_two_characters) {
  const std::string head = std::string(199, 'a') + "ö";
  EXPECT_EQ(user_message_words(head + "rest", {}), head + "... (205 bytes)");
  EXPECT_EQ(
      user_message_words(std::string(30, '\0'), {}),
      "0x" + std::string(48, '0') + "... (30 bytes)");
}

TEST(user_messages, of_a_channel_have_the_words_of_the_user_unless_these_throw) {
  const message_describer describe = [](std::string_view message) {
    return std::string(message.substr(3));
  };
  std::string frames;
  for (const char* message : {"", "is fine", "no"})
    net::append_frame(frames, net::frame_type::user_message, message);
  EXPECT_EQ(write_words(frames, {}, describe), "(empty), fine, no");
}

}  // namespace
}  // namespace atomix::sim::user_messages_test
