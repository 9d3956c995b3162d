// SPDX-License-Identifier: Apache-2.0
// A value that cannot be decoded harms nothing else.
#include "resources/map/map.hpp"
#include "resources/queue/queue.hpp"
#include "resources/value/value.hpp"

#include <absl/strings/cord.h>

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix::undecodable_test {
namespace {

struct undecodable : handle_fixture {
  void expect_element_stays(const std::function<absl::Status(const queue<int>&)>& remove) {
    const queue<> texts{yours, "q"};
    ok(texts.clear());
    ok(texts.offer("no number"));
    ok(texts.offer("2"));
    const absl::Status error = remove(queue<int>{mine, "q"});
    EXPECT_TRUE(absl::IsInvalidArgument(error) && certainty_of(error) == certainty::not_done);
    EXPECT_EQ(ok(texts.size()), 2U);
    EXPECT_EQ(ok(texts.poll()), "no number");
  }
};

TEST_F(undecodable, element_goes_back_to_the_head_of_its_queue) {
  expect_element_stays([](const queue<int>& from) { return from.take().get().status(); });
  expect_element_stays([](const queue<int>& from) { return from.poll().get().status(); });
  expect_element_stays(
      [](const queue<int>& from) { return from.take(std::chrono::seconds{1}).get().status(); });
}

TEST_F(undecodable, element_is_at_the_head_each_time_for_a_client_that_removes_it) {
  const queue<> texts{mine, "q"};
  for (const char* element : {"x", "x", "1"})
    ok(texts.offer(element));
  for (int i = 0; i < 2; ++i) {
    EXPECT_FALSE(queue<int>(mine, "q").poll().get().ok());
    EXPECT_EQ(ok(texts.poll()), "x");
  }
}

TEST_F(undecodable, elements_do_not_block_a_client_that_goes_on) {
  const queue<> texts{yours, "q"};
  for (const char* element : {"x", "x", "y", "1"})
    ok(texts.offer(element));
  for (int failures = 0; !queue<int>{mine, "q"}.poll().get().ok();)
    ASSERT_LT(failures++, 6);
  EXPECT_EQ(ok(texts.size()), 3U);
  EXPECT_FALSE(ok(texts.contains("1")));
}

TEST_F(undecodable, element_does_not_block_clients_that_take_once) {
  const queue<> texts{yours, "q"};
  ok(texts.offer("no number"));
  ok(texts.offer("2"));
  EXPECT_FALSE(queue<int>(mine, "q").take().get().ok());
  EXPECT_FALSE(queue<int>(yours, "q").take().get().ok());
  EXPECT_EQ(ok(queue<int>{mine, "q"}.take()), 2);
  EXPECT_EQ(ok(texts.poll()), "no number");
}

TEST_F(undecodable, element_does_not_block_clients_that_poll_once) {
  const queue<> texts{yours, "q"};
  ok(texts.offer("no number"));
  ok(texts.offer("2"));
  EXPECT_FALSE(queue<int>(mine, "q").poll().get().ok());
  EXPECT_FALSE(queue<int>(yours, "q").poll().get().ok());
  EXPECT_EQ(ok(queue<int>{mine, "q"}.poll()), 2);
}

TEST_F(undecodable, element_comes_with_the_error_if_it_cannot_be_put_back) {
  ok(queue<>{yours, "q"}.offer("no number"));
  const auto polled = queue<int>{mine, "q"}.poll();
  replica.close(mine);
  const absl::Status error = polled.get().status();
  EXPECT_EQ(certainty_of(error), certainty::unknown);
  EXPECT_EQ(error.GetPayload(queue_base::element_payload), absl::Cord{"no number"});
}

TEST_F(undecodable, element_goes_to_the_next_call_that_waits) {
  absl::Status first;
  queue<int>{mine, "q"}.take().then([&](const auto& taken) { first = taken.status(); });
  const future<std::string> second = queue<>{yours, "q"}.take();
  ok(queue<>{yours, "q"}.offer("no number"));
  EXPECT_TRUE(absl::IsInvalidArgument(first));
  EXPECT_EQ(ok(second), "no number");
  EXPECT_EQ(ok(queue<>{yours, "q"}.size()), 0U);
}

TEST_F(undecodable, old_value_hides_neither_key_nor_new_value_of_a_map) {
  ok(map<>{yours, "m"}.set("key", "no number"));
  std::vector<map_event<std::string, int>> seen;
  const auto listener =
      map<std::string, int>{mine, "m"}.on_change([&](const auto& e) { seen.push_back(e); });
  ok(map<>{yours, "m"}.set("key", "2"));
  ASSERT_EQ(seen.size(), 1U);
  EXPECT_EQ(seen[0].key, "key");
  EXPECT_EQ(seen[0].old_value, std::nullopt);
  EXPECT_EQ(seen[0].new_value, 2);
  EXPECT_TRUE(absl::IsInvalidArgument(seen[0].status));
}

TEST_F(undecodable, old_value_does_not_hide_the_new_one) {
  ok(value<>{yours, "v"}.set("no number"));
  std::vector<value_change<int>> seen;
  const auto listener = value<int>{mine, "v"}.on_change([&](const auto& e) { seen.push_back(e); });
  ok(value<>{yours, "v"}.set("2"));
  ASSERT_EQ(seen.size(), 1U);
  EXPECT_EQ(seen[0].new_value, 2);
  EXPECT_TRUE(absl::IsInvalidArgument(seen[0].status));
}

}  // namespace
}  // namespace atomix::undecodable_test
