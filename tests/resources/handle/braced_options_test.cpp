// SPDX-License-Identifier: Apache-2.0
// Options in braces inside `co_await`: the temporary owns its fields, and is destroyed once.
#include "resources/access/access.hpp"
#include "resources/group/group.hpp"

#include <coroutine>
#include <exception>
#include <string>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix::braced_options_test {
namespace {

// NOLINTBEGIN(readability-convert-member-functions-to-static): coroutines call them on an object
struct started {
  struct promise_type {
    started get_return_object() { return {}; }
    std::suspend_never initial_suspend() { return {}; }
    std::suspend_never final_suspend() noexcept { return {}; }
    void return_void() {}
    void unhandled_exception() { std::terminate(); }
  };
};
// NOLINTEND(readability-convert-member-functions-to-static)

absl::StatusOr<std::string> echo(const group_message& message) {
  return message.content;
}

started join_in_all_ways(group members, std::vector<std::string>* seen) {
  const std::string long_text(40, 'x');
  const auto first = co_await members.join({.data = "x"});
  seen->push_back(first->data);
  (co_await members.leave()).IgnoreError();
  const auto second =
      co_await members.join({.id = "b", .data = long_text + "y", .on_message = echo});
  seen->push_back(second->data);
  const auto reply = co_await members.send_to("b", "topic", "hello");
  seen->push_back(*reply->content);
}

started allow_in_braces(access_control rules, bool* has_ended) {
  (co_await rules.allow({"app", access_level::write, "app/"})).IgnoreError();
  *has_ended = true;
}

using braced_options = handle_fixture;

TEST_F(braced_options, of_a_member_are_safe) {
  std::vector<std::string> seen;
  join_in_all_ways(group{mine, "g"}, &seen);
  EXPECT_EQ(seen, (std::vector<std::string>{"x", std::string(40, 'x') + "y", "hello"}));
}

TEST_F(braced_options, of_an_access_rule_are_safe) {
  bool has_ended = false;
  allow_in_braces(access_control{mine}, &has_ended);
  EXPECT_TRUE(has_ended);
}

}  // namespace
}  // namespace atomix::braced_options_test
