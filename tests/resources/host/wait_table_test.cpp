// SPDX-License-Identifier: Apache-2.0
#include "resources/host/wait_table.hpp"

#include "resources/machine/machine.hpp"

#include <gtest/gtest.h>

namespace atomix::resources {
namespace {

TEST(wait_table, a_touch_wakes_exactly_the_ranges_that_have_its_key) {
  const std::vector<std::string> keys{"", "a", "a/", "a/b", "a0", "a\xff", "b", "\xff"};
  std::vector<key_range> ranges;
  for (const std::string& begin : keys) {
    ranges.insert(ranges.end(), {begin, key_range::prefix(begin), key_range::between(begin, {})});
    for (const std::string& end : keys)
      ranges.push_back(key_range::between(begin, end));
  }
  for (const std::string& key : keys) {
    wait_table table;
    std::set<wait_table::ticket> wanted;
    for (const key_range& range : ranges)
      if (const auto wait = table.add("r", range, 0); range.contains(key)) wanted.insert(wait);
    table.touch("other", {{"a", 1}});
    table.touch("r", {{key, 1}});
    EXPECT_EQ(table.take_woken(0), wanted) << key;
  }
}

TEST(wait_table, a_wait_that_is_due_still_notices_touches_and_resets) {
  wait_table table;
  const auto touched = table.add("r", "a", 0);
  const auto quiet = table.add("r", "b", 0);
  const auto replaced = table.add("s", "a", 0);
  EXPECT_EQ(table.take_woken(1'000).size(), 3U);
  table.touch("r", {{"a", 7}, {"a", 8}});
  table.reset("s");
  table.touch("s", {{"a", 9}});
  EXPECT_TRUE(table.take_woken(1'000).empty());
  EXPECT_EQ(table.remove(touched), 7U);
  EXPECT_EQ(table.remove(quiet), query_context::untouched);
  EXPECT_FALSE(table.remove(replaced));
}

}  // namespace
}  // namespace atomix::resources
