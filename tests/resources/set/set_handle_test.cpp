// SPDX-License-Identifier: Apache-2.0
// Sets as users have them, over a replica in this process.
#include "resources/set/set.hpp"

#include <chrono>
#include <string>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix::set_handle_test {
namespace {

using namespace std::chrono_literals;
using numbers = std::vector<int>;

struct set_handle : handle_fixture {
  set<int> here{mine, "s"};
  set<int> there{yours, "s"};
};

TEST_F(set_handle, is_shared_by_all_sessions) {
  EXPECT_TRUE(ok(here.is_empty()));
  EXPECT_TRUE(ok(here.add(1)));
  EXPECT_FALSE(ok(there.add(1)));
  EXPECT_TRUE(ok(there.add(2)));
  EXPECT_TRUE(ok(here.contains(2)));
  EXPECT_FALSE(ok(here.contains(3)));
  EXPECT_EQ(ok(here.size()), 2U);
  EXPECT_EQ(ok(here.values()), (numbers{1, 2}));
  EXPECT_TRUE(ok(there.remove(1)));
  EXPECT_FALSE(ok(there.remove(1)));
  EXPECT_TRUE(here.clear().get().ok());
  EXPECT_EQ(ok(here.values()), numbers{});
}

TEST_F(set_handle, is_read_in_parts) {
  for (const int each : {3, 1, 2})
    ok(here.add(each));
  EXPECT_EQ(ok(here.values_after({}, 2)), (numbers{1, 2}));
  EXPECT_EQ(ok(here.values_after(2, 2)), numbers{3});
  EXPECT_EQ(ok(here.values_after(3, 2)), numbers{});
}

TEST_F(set_handle, tells_what_was_added_and_removed) {
  std::vector<std::string> heard;
  const auto note = [&heard](const std::string& who) {
    return [&heard, who](const set<int>::event& e) {
      const std::string element = e.element ? std::to_string(*e.element) : "all";
      heard.push_back(who + " " + element + (e.expired ? " expired" : ""));
    };
  };
  const subscription added = here.on_add(note("added"));
  const subscription removed = here.on_remove(note("removed"));
  ok(there.add(1, 100ms));
  ok(there.add(2));
  replica.advance(200);
  there.clear().get().IgnoreError();
  EXPECT_EQ(
      heard, (std::vector<std::string>{"added 1", "added 2", "removed 1 expired", "removed all"}));
}

TEST_F(set_handle, refuses_a_negative_time_to_live) {
  EXPECT_EQ(here.add(1, -1ms).get().status().code(), absl::StatusCode::kInvalidArgument);
}

TEST_F(set_handle, says_that_an_element_is_of_another_type) {
  const set<std::string> texts{yours, "s"};
  absl::Status told;
  const subscription heard = here.on_add([&told](const auto& e) { told = e.status; });
  texts.add("no number").get().IgnoreError();
  EXPECT_FALSE(told.ok());
  EXPECT_FALSE(here.values().get().ok());
}

}  // namespace
}  // namespace atomix::set_handle_test
