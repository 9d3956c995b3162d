// SPDX-License-Identifier: Apache-2.0
// Texts that are cut off, nested without end, or too long: they are refused with their place, or
// read with little memory.
#include "sim/checker/formats/edn.hpp"
#include "sim/checker/history/brief.hpp"

#include <gtest/gtest.h>

#include <string>

namespace atomix::checker {
namespace {

std::string repeated(const std::string& text, std::size_t count) {
  std::string all;
  for (std::size_t i = 0; i < count; ++i)
    all += text;
  return all;
}

std::string said_of(const std::string& text) {
  const auto v = parse_value(text);
  return v.ok() ? "ok" : std::string{v.status().message()};
}

TEST(BadInput, WhateverIsNestedHasALimit) {
  for (const char* open : {"[", "(", "{", "{1 ", "#{", "#_", "#tag ", "^", "^:a ", "[#_[1] "}) {
    const std::string said = said_of(repeated(open, 24'000) + "x");
    EXPECT_NE(said.find("line 1, column "), std::string::npos) << open << ": " << said;
    EXPECT_NE(said.find("nested more than 200 deep"), std::string::npos) << open << ": " << said;
  }
  const std::size_t most = nesting_max - 1;  // and the number inside of them
  EXPECT_EQ(said_of(repeated("[", most) + "1" + repeated("]", most)), "ok");
  EXPECT_EQ(said_of(repeated("#_ 1 ", 24'000) + "2"), "ok");
}

TEST(BadInput, EveryBeginningOfATextIsReadOrRefused) {
  const std::string text =
      "{:a [1 -2.5e3 1/2 12N \"\\ud83d\\ude00\\101\\n\" \\u0041 #{1 2}] #_ x ^m (nil #inst \"1\") "
      "##Inf #\"r\" y}";
  EXPECT_EQ(said_of(text), "ok");
  for (std::size_t size = 1; size < text.size(); ++size) {
    const std::string said = said_of(text.substr(0, size));
    EXPECT_EQ(said.substr(0, 5), "line ") << text.substr(0, size) << ": " << said;
  }
}

TEST(BadInput, EscapesNeedAllTheirDigits) {
  for (const char* text : {"[\"\\u1", "\"\\u1\"", "\"\\u12g4\"", "\"\\u+123\""})
    EXPECT_NE(said_of(text).find("is no character"), std::string::npos) << text;
  EXPECT_NE(said_of("[1\n \"\\u00\"]").find("line 2, column 5"), std::string::npos);
}

TEST(BadInput, NumbersThatDoNotFitStayApart) {
  for (const char* text : {"9223372036854775808", "1e999", "1/0", "-1e999", "1/99999999999e"}) {
    const auto v = parse_value(text);
    ASSERT_TRUE(v.ok()) << text;
    EXPECT_NE(v->as<symbol>(), nullptr) << text;
    EXPECT_EQ(*v, *parse_value(text));
  }
  EXPECT_EQ(*parse_value("-0.0"), *parse_value("0.0"));
  EXPECT_EQ(hash_of(*parse_value("-0.0")), hash_of(*parse_value("0.0")));
}

// 16 bytes for each item, and no room for twice as many.
TEST(BadInput, LongListsTakeLittleMemory) {
  static_assert(sizeof(value) == 16);
  constexpr std::size_t count = 1'000'000;
  const auto v = parse_value("[" + repeated("1 ", count) + "]");
  ASSERT_TRUE(v.ok());
  EXPECT_EQ(v->items()->size(), count);
  EXPECT_LT(v->items()->capacity(), count * 5 / 4);
  const value copy = *v;
  EXPECT_EQ(copy.items(), v->items());  // shared, not copied
}

TEST(BadInput, MessagesShowLongValuesBriefly) {
  EXPECT_EQ(brief(*parse_value("[1 \"it's\"]")), "[1 \"it's\"]");
  const auto v = parse_value("[" + repeated("1 ", 100'000) + "]");
  EXPECT_EQ(
      brief(*v), "[1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 ... 199953 characters ... 1 1 1 1 1 1 1 1]");
  // Characters of two bytes are counted once, and never cut.
  const std::string umlauts = repeated("\xc3\xa4", 100);
  EXPECT_EQ(
      brief(value{umlauts}),
      "\"" + repeated("\xc3\xa4", 15) + " ... 78 characters ... " + repeated("\xc3\xa4", 7) + "\"");
  EXPECT_EQ(brief_text("a\x1b[31m\xff"), "a\xef\xbf\xbd[31m\xef\xbf\xbd");
}

TEST(BadInput, WhatIsPrintedIsReadBack) {
  for (const std::string& text :
       {std::string{"it's \"q\" \\ \n\r\t\b\f\x01\x7f\xc2\x9b\xc3\xa9"},
        std::string{"\0001", 2},
        std::string{"\xed\xa0\x80 alone"},
        std::string{"no \xff UTF-8"}}) {
    const auto again = parse_value(to_text(value{text}));
    ASSERT_TRUE(again.ok()) << again.status();
    EXPECT_EQ(*again, value{text});
  }
}

}  // namespace
}  // namespace atomix::checker
