// SPDX-License-Identifier: Apache-2.0
#include "actors/config/quantities.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <limits>

namespace atomix::tools {
namespace {

using std::chrono::milliseconds;

TEST(number, is_decimal_unless_it_says_otherwise) {
  EXPECT_EQ(parse_integer("010").value(), 10);
  EXPECT_EQ(
      parse_integer("-9223372036854775808").value(), std::numeric_limits<std::int64_t>::min());
  EXPECT_EQ(parse_count("18446744073709551615").value(), std::numeric_limits<std::uint64_t>::max());
  EXPECT_EQ(parse_count("0xff").value(), 255U);
}

TEST(number, refuses_everything_else) {
  for (const char* text :
       {"", "-", "+", "--1", "+-1", "-+1", "1 ", " 1", "0x", "1.0", "9223372036854775808"})
    EXPECT_FALSE(parse_integer(text).ok()) << text;
  for (const char* text : {"", "-1", "-0", "18446744073709551616"})
    EXPECT_FALSE(parse_count(text).ok()) << text;
}

TEST(duration, reads_numbers_with_units) {
  EXPECT_EQ(parse_duration("250ms").value(), milliseconds{250});
  EXPECT_EQ(parse_duration("10s").value(), milliseconds{10'000});
  EXPECT_EQ(parse_duration("1.5s").value(), milliseconds{1500});
  EXPECT_EQ(parse_duration("2m").value(), milliseconds{120'000});
  EXPECT_EQ(parse_duration("1h").value(), milliseconds{3'600'000});
  EXPECT_EQ(parse_duration("0").value(), milliseconds{0});
}

TEST(duration, refuses_everything_else) {
  for (const char* text :
       {"",
        "5",
        "ms",
        "-1s",
        "1 s",
        "1sec",
        "1e3s",
        "1.2.3s",
        "nan",
        "inf",
        "99999999999999999h",
        "0.1ms"})
    EXPECT_FALSE(parse_duration(text).ok()) << text;
}

TEST(duration, may_be_seconds_without_a_unit) {
  EXPECT_EQ(parse_seconds("20").value(), milliseconds{20'000});
  EXPECT_EQ(parse_seconds("1.5m").value(), milliseconds{90'000});
  EXPECT_FALSE(parse_seconds("").ok());
}

TEST(size, reads_bytes_with_and_without_units) {
  EXPECT_EQ(parse_size("4096").value(), 4096U);
  EXPECT_EQ(parse_size("64MiB").value(), 64U << 20U);
  EXPECT_EQ(parse_size("1kB").value(), 1000U);
  EXPECT_EQ(parse_size("0.5KiB").value(), 512U);
}

TEST(size, refuses_everything_else) {
  for (const char* text : {"", "MiB", "-1", "1 MiB", "1mib", "1TiB", "0x10"})
    EXPECT_FALSE(parse_size(text).ok()) << text;
}

RC_GTEST_PROP(duration_property, text_is_read_back, ()) {
  const milliseconds any{*rc::gen::inRange<std::int64_t>(0, 1LL << 40)};
  RC_ASSERT(parse_duration(format_duration(any)).value() == any);
}

RC_GTEST_PROP(size_property, text_is_read_back, ()) {
  const auto any = *rc::gen::inRange<std::uint64_t>(0, 1ULL << 50U);
  RC_ASSERT(parse_size(size_text(any)).value() == any);
}

TEST(list, leaves_out_what_is_empty) {
  EXPECT_EQ(split_list("a, b,,c,"), (std::vector<std::string>{"a", "b", "c"}));
  EXPECT_TRUE(split_list("").empty());
}

}  // namespace
}  // namespace atomix::tools
