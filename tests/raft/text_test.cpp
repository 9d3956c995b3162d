// SPDX-License-Identifier: Apache-2.0
#include "raft/base/text.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace atomix::text_test {
namespace {

using namespace std::string_literals;

TEST(text, each_encoding_gives_the_same_in_pieces_of_any_size) {
  const std::string text = "a\u00e9\U0001f600\r";
  for (const std::string& file :
       {text,
        "\xef\xbb\xbf" + text,
        "\xff\xfe\x61\0\xe9\0\x3d\xd8\0\xde\r\0"s,
        "\xfe\xff\0\x61\0\xe9\xd8\x3d\xde\0\0\r"s}) {
    for (std::size_t piece = 1; piece <= file.size(); ++piece) {
      text_decoder decoder;
      std::string decoded;
      for (std::size_t at = 0; at < file.size(); at += piece)
        ASSERT_TRUE(decoder.append(file.substr(at, piece), false, decoded).ok());
      ASSERT_TRUE(decoder.append({}, true, decoded).ok());
      EXPECT_EQ(decoded, text) << piece;
    }
  }
}

TEST(text, short_and_long_texts_stay_as_they_are) {
  std::string many;
  while (many.size() < 300'000)
    many += "a\U0001f600\u20ac\u00e9\n";
  for (const std::string& text : {""s, "a"s, "\u00e9"s, "+/v8a"s, many})
    EXPECT_EQ(decode_text(text).value(), text);
}

TEST(text, all_line_ends_become_line_feeds) {
  EXPECT_EQ(decode_text("a\rb\r\nc\n\r").value(), "a\nb\nc\n\n");
}

TEST(text, invalid_bytes_are_refused_with_their_place) {
  for (const auto& [file, start] :
       {std::pair{"a\r\u00e9\xe9 b"s, "line 2, column 2: byte 5 is not valid UTF-8."},
        std::pair{"a\0b\0"s, "line 1, column 1: the text begins with a NUL byte"},
        std::pair{"abc\xe2\x82"s, "line 1, column 4: byte 4 is not valid UTF-8."},
        std::pair{"\xed\xa0\x80"s, "line 1, column 1: byte 1 is not valid UTF-8."},
        std::pair{"\xff\xfex\0\x3d\xd8x\0"s, "line 1, column 2: byte 5 is not valid UTF-16LE."},
        std::pair{"\xff\xfex\0y"s, "line 1, column 2: byte 5 is not valid UTF-16LE."}}) {
    const std::string said{decode_text(file).status().message()};
    EXPECT_TRUE(said.starts_with(start)) << said;
  }
}

TEST(text, invisible_characters_are_named) {
  EXPECT_EQ(name_of_invisible("\u00a0x"), "no-break space (U+00A0)");
  EXPECT_EQ(name_of_invisible("\u00ad"), "soft hyphen (U+00AD)");
  for (const char* usual : {"", " ", "\u00e9", "\u200c"})
    EXPECT_EQ(name_of_invisible(usual), "");
}

}  // namespace
}  // namespace atomix::text_test
