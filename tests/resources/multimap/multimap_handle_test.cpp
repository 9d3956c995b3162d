// SPDX-License-Identifier: Apache-2.0
// Multimaps as users have them, over a replica in this process.
#include "resources/multimap/multimap.hpp"

#include <chrono>
#include <string>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix::multimap_handle_test {
namespace {

using namespace std::chrono_literals;
using numbers = std::vector<int>;
using table = multimap<std::string, int>;

struct multimap_handle : handle_fixture {
  table here{mine, "m"};
  table there{yours, "m"};
};

TEST_F(multimap_handle, has_several_values_to_a_key) {
  EXPECT_TRUE(ok(here.put("a", 2)));
  EXPECT_TRUE(ok(here.put("a", 1)));
  EXPECT_FALSE(ok(there.put("a", 1)));
  EXPECT_TRUE(ok(there.put("b", 1)));
  EXPECT_EQ(ok(here.get("a")), (numbers{2, 1})) << "in the order of insertion";
  EXPECT_EQ(ok(here.get("c")), numbers{});
  EXPECT_EQ(ok(here.size()), 3U);
  EXPECT_EQ(ok(here.count("a")), 2U);
  EXPECT_TRUE(ok(here.contains_entry("a", 2)));
  EXPECT_FALSE(ok(here.contains_entry("b", 2)));
  EXPECT_TRUE(ok(here.contains_value(2)));
}

TEST_F(multimap_handle, loses_a_key_with_its_last_value) {
  ok(here.put("a", 1));
  ok(here.put("a", 2));
  ok(here.put("b", 2));
  EXPECT_TRUE(ok(there.remove("a", 1)));
  EXPECT_FALSE(ok(there.remove("a", 1)));
  EXPECT_EQ(ok(there.remove_value(2)), 2U);
  EXPECT_FALSE(ok(here.contains_key("a")));
  EXPECT_TRUE(ok(here.is_empty()));
  ok(here.put("c", 1));
  EXPECT_EQ(ok(there.remove("c")), numbers{1});
  EXPECT_EQ(ok(there.remove("c")), numbers{});
}

TEST_F(multimap_handle, loses_values_and_keys_with_their_time) {
  ok(here.put("a", 1, 100ms));
  ok(here.put("a", 2));
  ok(here.put("b", 1, 100ms));
  replica.advance(200);
  EXPECT_EQ(ok(here.get("a")), numbers{2});
  EXPECT_FALSE(ok(here.contains_key("b")));
  EXPECT_EQ(here.put("a", 1, -1ms).get().status().code(), absl::StatusCode::kInvalidArgument);
}

TEST_F(multimap_handle, lists_values_as_configured_first) {
  EXPECT_EQ(ok(here.configure({value_order::natural})).order, value_order::natural);
  EXPECT_EQ(ok(there.configure({value_order::insertion})).order, value_order::natural);
  ok(here.put("a", 2));
  ok(here.put("a", 1));
  EXPECT_EQ(ok(here.get("a")), (numbers{1, 2}));
}

TEST_F(multimap_handle, is_read_in_parts) {
  ok(here.put("b", 1));
  ok(here.put("a", 1));
  ok(here.put("a", 2));
  using entries = std::vector<table::entry>;
  EXPECT_EQ(ok(here.entries({}, 2)), (entries{{"a", 1}, {"a", 2}}));
  EXPECT_EQ(ok(here.entries(table::entry{"a", 1})), (entries{{"a", 2}, {"b", 1}}));
  EXPECT_EQ(ok(here.entries(table::entry{"b", 1})), entries{});
}

TEST_F(multimap_handle, tells_what_was_added_and_removed) {
  std::vector<std::string> heard;
  const subscription changes = here.on_change([&heard](const table::event& e) {
    const std::string kind = e.kind == multimap_change::added ? "+" : e.expired ? "~" : "-";
    heard.push_back(kind + (e.entry ? e.entry->first + std::to_string(e.entry->second) : "all"));
  });
  ok(there.put("a", 1, 100ms));
  ok(there.put("a", 2));
  ok(there.remove("a", 2));
  replica.advance(200);
  ok(there.put("b", 3));
  there.clear().get().IgnoreError();
  EXPECT_EQ(heard, (std::vector<std::string>{"+a1", "+a2", "-a2", "~a1", "+b3", "-all"}));
}

}  // namespace
}  // namespace atomix::multimap_handle_test
