// SPDX-License-Identifier: Apache-2.0
// The code of docs/use/campaigns.md, checker.md, transactions.md and guests.md, which tests/docs
// looks for here.
#include "sim/testing/command.hpp"
#include "sim/testing/testing.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace documented {
namespace {

namespace testing = atomix::testing;

// NOLINTBEGIN(modernize-use-nodiscard, readability-implicit-bool-conversion): as the page has it
class maximum final : public atomix::checker::model {
  using value = atomix::checker::value;
  using operation = atomix::checker::operation;

  std::string_view name() const override { return "maximum"; }
  value initial() const override { return 0; }
  bool observes(const operation& op) const override { return op.f == "read"; }
  absl::Status accepts(const operation& op) const override {
    if (op.f == "read" || (op.f == "offer" && op.argument.as<std::int64_t>()))
      return absl::OkStatus();
    return absl::InvalidArgumentError("a maximum has read, and offer with a number");
  }
  // The next state, or none if the call cannot have this result here.
  std::optional<value> step(const value& state, const operation& op) override {
    if (op.f == "offer") return std::max(state, op.argument);
    return op.result == state ? std::optional{state} : std::nullopt;
  }
};
// NOLINTEND(modernize-use-nodiscard, readability-implicit-bool-conversion)

// A node that stays up offers two numbers, and then reads `seen`.
testing::experiment offers(int seen) {
  const auto main = [seen](atomix::context& c) -> atomix::task<absl::Status> {
    c.call("best", "offer", 7).returned();
    c.call("best", "offer", 3).returned();
    c.call("best", "read").returned(seen);
    co_return absl::OkStatus();
  };
  testing::experiment e;
  e.without_cluster().nodes("user", 1, main, {.faults = false});
  e.linearizable("best", [] { return std::make_unique<maximum>(); });
  return e;
}

TEST(documented, model_accepts_the_maximum_in_a_campaign_with_jobs) {
  const auto my_experiment = [] {
    return offers(7).nodes(
        "idle", 1, [](auto&) -> atomix::task<absl::Status> { co_return absl::OkStatus(); });
  };
  const testing::result r =
      testing::check(my_experiment, {.runs = 200, .faults = "all,-clock-jump", .jobs = 4});
  ASSERT_TRUE(r.ok()) << r;
}

TEST(documented, a_list_that_was_never_written_is_found) {
  const auto main = [](atomix::context& c) -> atomix::task<absl::Status> {
    using atomix::checker::value;
    const auto read_of_x = [](const value& list) {
      return value::of({value::of({value::word("r"), "x", list})});
    };
    atomix::observed call = c.call("db", "txn", read_of_x({}));
    call.returned(read_of_x(value::of({1, 2})));
    co_return absl::OkStatus();
  };
  const auto make = [main] {
    testing::experiment e;
    e.without_cluster().nodes("user", 1, main, {.faults = false});
    e.consistent("db", "list-append", "snapshot-isolation");
    return e;
  };
  const testing::result r = testing::check(make, {.shrink_runs = 0, .directory = ""});
  EXPECT_NE(r.text().find("garbage-read"), std::string::npos) << r;
}

TEST(documented, a_command_is_a_node) {
  testing::experiment e;
  e.nodes("db", 1, testing::command("python3 store.py", {.ready = "^ready", .calls = "register"}));
  EXPECT_TRUE(e.models().contains("register/*"));
}

TEST(documented, model_refuses_another_number) {
  const testing::result r = testing::check([] { return offers(3); }, {.shrink_runs = 0});
  EXPECT_EQ(r.found.value_or(testing::finding{}).claim, "linearizability of best");
}

}  // namespace
}  // namespace documented
