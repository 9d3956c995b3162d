// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/collection.hpp"

#include "resources/set/set_base.hpp"

#include <gtest/gtest.h>

namespace atomix::resources::collection_test {
namespace {

TEST(collection, a_list_fails_if_one_item_does) {
  using texts = std::vector<std::string>;
  EXPECT_EQ(decode_all<int>(texts{"1", "2"}, decode_one<int>).value(), (std::vector{1, 2}));
  EXPECT_FALSE(decode_all<int>(texts{"1", "x", "3"}, decode_one<int>).ok());
}

TEST(collection, a_listener_for_removals_gets_clear_and_errors_but_no_additions) {
  std::vector<set_event<int>> events;
  const auto listener = element_listener<set_event, int>(
      set_change::removed, [&](const set_event<int>& e) { events.push_back(e); });
  listener({set_change::added, index_t{1}, "1", false, {}});
  listener({set_change::removed, index_t{2}, "7", true, {}});
  listener({set_change::removed, index_t{3}, "x", false, {}});
  listener({set_change::cleared, index_t{4}, {}, false, {}});
  ASSERT_EQ(events.size(), 3U);
  EXPECT_EQ(events[0].element, 7);
  EXPECT_TRUE(events[0].expired);
  EXPECT_FALSE(events[1].status.ok());
  EXPECT_EQ(events[2].index, index_t{4});
}

}  // namespace
}  // namespace atomix::resources::collection_test
