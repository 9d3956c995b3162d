// SPDX-License-Identifier: Apache-2.0
// A copy of a map in the memory of a client: filled, updated and emptied.
#include "resources/map/map.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix::map_cache_test {
namespace {

using namespace std::chrono_literals;
using table = map<std::string, int>;
using entries = std::vector<std::pair<std::string, int>>;

struct map_cache_of_a_client : handle_fixture {
  table here{mine, "m"};
  table there{yours, "m"};

  void put(const std::string& key, int value, time_to_live ttl = {}) const {
    EXPECT_TRUE(there.set(key, value, ttl).get().ok());
  }
};

TEST_F(map_cache_of_a_client, has_what_was_there_before) {
  constexpr int many = 2'500;  // more than one page
  for (int i = 0; i < many; ++i)
    put(std::to_string(i), i);
  const auto cache = here.cache();
  EXPECT_TRUE(cache.ready().get().ok());
  EXPECT_EQ(cache.entries()->size(), std::size_t{many});
  EXPECT_EQ(*cache.get("77"), std::optional{77});
  EXPECT_EQ(*cache.get("none"), std::nullopt);
}

TEST_F(map_cache_of_a_client, follows_each_change) {
  put("a", 1);
  const auto cache = here.cache();
  put("a", 2);
  put("b", 1, 100ms);
  put("c", 3);
  there.remove("c").get().status().IgnoreError();
  EXPECT_EQ(*cache.entries(), (entries{{"a", 2}, {"b", 1}}));
  replica.advance(200);
  EXPECT_EQ(*cache.entries(), (entries{{"a", 2}}));
  there.clear().get().IgnoreError();
  EXPECT_EQ(*cache.entries(), entries{});
  put("d", 4);
  EXPECT_EQ(*cache.entries(), (entries{{"d", 4}}));
}

TEST(layered_map, changes_while_earlier_states_are_read) {
  using strings = std::vector<std::pair<std::string, std::string>>;
  resources::layered_map m;
  m.set("a", "1");
  m.set("c", "1");
  m.set("e", "1");
  const resources::layered_map first = m.begin_reading();
  m.set("a", std::nullopt);
  m.set("b", "2");
  m.set("c", "2");
  const strings later{{"b", "2"}, {"c", "2"}, {"e", "1"}};
  const resources::layered_map second = m.begin_reading();
  EXPECT_EQ(first.all(), (strings{{"a", "1"}, {"c", "1"}, {"e", "1"}}));
  m.end_reading();
  EXPECT_EQ(m.get("a"), std::nullopt);
  EXPECT_EQ(second.all(), later);
  m.end_reading();
  EXPECT_EQ(m.all(), later);
}

TEST_F(map_cache_of_a_client, is_filled_anew_after_an_outage) {
  put("a", 1);
  const auto cache = here.cache();
  replica.expire(mine);
  put("b", 2);
  there.remove("a").get().status().IgnoreError();
  replica.reopen(mine);
  EXPECT_EQ(*cache.entries(), (entries{{"b", 2}}));
}

TEST_F(map_cache_of_a_client, gives_errors_without_a_session) {
  put("a", 1);
  const auto cache = here.cache();
  replica.expire(mine);
  EXPECT_EQ(cache.get("a").status().code(), absl::StatusCode::kUnavailable);
  EXPECT_EQ(cache.ready().get().code(), absl::StatusCode::kUnavailable);
  replica.reopen(mine);
  ok(cache.ready());
  EXPECT_EQ(*cache.get("a"), std::optional{1});
  replica.close(mine);
  EXPECT_EQ(cache.entries().status().code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(cache.ready().get().code(), absl::StatusCode::kFailedPrecondition);
}

TEST_F(map_cache_of_a_client, outlives_the_deletion_of_its_map) {
  put("a", 1);
  const auto cache = here.cache();
  EXPECT_TRUE(static_cast<const handle&>(there).destroy().get().ok());
  EXPECT_EQ(*cache.entries(), entries{});
  put("b", 2);
  EXPECT_EQ(*cache.entries(), (entries{{"b", 2}}));
}

TEST_F(map_cache_of_a_client, says_that_the_map_is_of_another_type) {
  EXPECT_TRUE((map<std::string, std::string>{yours, "m"}.set("a", "no number").get().ok()));
  const auto cache = here.cache();
  EXPECT_FALSE(cache.get("a").ok());
}

}  // namespace
}  // namespace atomix::map_cache_test
