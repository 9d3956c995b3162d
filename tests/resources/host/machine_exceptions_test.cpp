// SPDX-License-Identifier: Apache-2.0
// What a machine throws fails one call, and nothing else.
#include "resources/local/local_invoker.hpp"

#include <gtest/gtest.h>

#include <map>
#include <new>

#include "tests/resources/tally_versions.hpp"

namespace atomix::tally {
namespace {

/// The number that is added chooses the mistake.
struct faulty_machine {
  static constexpr std::string_view type_name = "tally";
  using commands = op_list<messages::Add>;
  using queries = op_list<messages::Get, messages::Listen>;

  void apply(commit_context& c, const messages::Add& op) {
    ++calls;
    c.reply(current(calls));
    if (op.delta() == 1) calls = std::map<int, int>{}.at(1);
    if (op.delta() == 2) throw 2;  // NOLINT(hicpp-exception-baseclass)
    if (op.delta() == 3) c.reply(current(0));
    if (op.delta() == 4) c.schedule(1, later(c.now(), 10));
    if (op.delta() == 5) throw std::bad_alloc{};
  }
  void query(query_context& c, const messages::Get&) const { c.reply(current(calls)); }
  void query(query_context&, const messages::Listen&) const { throw std::runtime_error{"no"}; }
  void on_timer(commit_context&, timer_key) { throw std::runtime_error{"late"}; }
  void on_session_closed(commit_context&, session_id) { throw std::runtime_error{"gone"}; }
  auto state() { return std::tie(calls); }

  std::int64_t calls = 0;
};

struct machine_exceptions : testing::Test {
  local_replica replica{machine_registry{}.add<faulty_machine>()};
  std::shared_ptr<local_invoker> session = replica.connect();
  client_handle t{session, "t"};
};

TEST_F(machine_exceptions, fail_a_command_whose_changes_stay) {
  const absl::Status failed = t.add(1).get().status();
  EXPECT_TRUE(absl::IsInternal(failed));
  EXPECT_EQ(
      failed.message(),
      "resource 't': the tally threw an exception in atomix.resources.counter.proto.Add: "
      "std::out_of_range: map::at. Changes before the exception stay.");
  EXPECT_EQ(certainty_of(failed), certainty::unknown);
  EXPECT_TRUE(absl::IsInternal(t.add(2).get().status()));
  EXPECT_TRUE(absl::IsInternal(t.add(3).get().status()));
  EXPECT_EQ(*t.add(0).get(), 4);
  ASSERT_EQ(replica.failures().size(), 3U);
  EXPECT_TRUE(replica.failures()[1].ends_with("Add: int"));
  EXPECT_TRUE(replica.failures()[2].ends_with("a command is answered twice"));
}

TEST_F(machine_exceptions, fail_a_query_also_of_a_resource_that_does_not_exist) {
  for (int i = 0; i < 2; ++i) {
    const absl::Status failed = t.additions().get().status();
    EXPECT_TRUE(absl::IsInternal(failed));
    EXPECT_TRUE(std::string(failed.message()).starts_with("resource 't': ")) << failed;
    EXPECT_EQ(*t.add(0).get(), i + 1);
  }
}

TEST_F(machine_exceptions, of_timers_and_closings_are_recorded) {
  ASSERT_TRUE(t.add(4).get().ok());
  replica.advance(100);
  replica.close(session);
  const std::vector<std::string> expected{
      "resource 't': the tally threw an exception in on_timer: std::runtime_error: late",
      "resource 't': the tally threw an exception in on_session_closed: std::runtime_error: gone"};
  EXPECT_EQ(replica.failures(), expected);
  EXPECT_EQ(*client_handle(replica.connect(), "t").sum().get(), 1);
}

TEST_F(machine_exceptions, do_not_include_lack_of_memory) {
  EXPECT_THROW(static_cast<void>(t.add(5)), std::bad_alloc);
}

struct machine_with_statuses : release_0 {
  absl::Status apply(commit_context& c, const messages::Add& op) {
    if (op.delta() == 1) return absl::OutOfRangeError("returned");
    release_0::apply(c, op);
    return op.delta() == 2 ? absl::OutOfRangeError("too late") : absl::OkStatus();
  }
  absl::Status query(query_context&, const messages::Get&) const {
    return absl::NotFoundError(std::to_string(sum));
  }
};

TEST(returned_statuses, fail_a_call_that_has_no_answer) {
  local_replica replica{machine_registry{}.add<machine_with_statuses>()};
  const client_handle t{replica.connect(), "t"};
  EXPECT_EQ(t.add(1).get().status(), absl::OutOfRangeError("returned"));
  EXPECT_EQ(t.add(2).get().value_or(0), 2);
  EXPECT_EQ(t.add(3).get().value_or(0), 5);
  EXPECT_EQ(t.sum().get().status(), absl::NotFoundError("5"));
}

}  // namespace
}  // namespace atomix::tally
