// SPDX-License-Identifier: Apache-2.0
// A user's callbacks throw. Each exception is reported, and fails only the work of its callback.
#include "resources/bus/bus.hpp"
#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/callbacks/callback_site.hpp"
#include "resources/tasks/tasks.hpp"
#include "resources/value/value.hpp"

#include "raft/base/check.hpp"

#include <stdexcept>
#include <string>
#include <utility>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::callback_test {
struct unreadable_value {};
}  // namespace atomix::sim::callback_test

template <>
struct atomix::codec<atomix::sim::callback_test::unreadable_value> {
  static std::string encode(const sim::callback_test::unreadable_value& /*value*/) { return "?"; }
  static absl::StatusOr<sim::callback_test::unreadable_value> decode(std::string_view bytes) {
    throw std::string{bytes};  // NOLINT(*-exception-baseclass): users throw anything
  }
};

namespace atomix::sim::callback_test {
namespace {

/// While it lives, exceptions of callbacks are no violations.
class callback_drill : public drill, private callback_listener {
 public:
  callback_drill() : drill(1), before_(listen_to_callbacks(this)) {}
  ~callback_drill() override { listen_to_callbacks(before_); }

 protected:
  void on_thrown(const std::string& sentence) override { reported_ += sentence; }

  /// What was reported since the last call.
  [[nodiscard]] std::string take_report() { return std::exchange(reported_, {}); }
  static void expect_failure(const absl::Status& got, const char* words) {
    EXPECT_TRUE(is_error(got, kInternal, words));
    EXPECT_EQ(certainty_of(got), certainty::unknown) << "its outcome is unknown";
  }

  callback_listener* before_;
  std::string reported_;
  const std::shared_ptr<actors::session> session_ = connect();
};

TEST_P(callback_drill, the_next_continuation_runs_after_one_that_throws) {
  const future<void> written = value<std::string>{session_, "text"}.set("1");
  const promise<void> next;
  written.then([](const absl::Status&) { throw "text"; });  // NOLINT(*-catch-by-reference)
  written.then([next](const absl::Status& status) { next.set(status); });
  ASSERT_TRUE(succeeds(next.get_future())) << "the next continuation";
  EXPECT_EQ(take_report(), "A continuation threw const char*: text");
}

TEST_P(callback_drill, a_codec_that_throws_fails_its_call) {
  const value<unreadable_value> odd{session_, "odd"};
  ASSERT_TRUE(succeeds(odd.set(unreadable_value{})));
  expect_failure(finish(odd.get_and_set(std::nullopt)).status(), "A codec threw");
  EXPECT_EQ(take_report(), "A codec threw std::string: ?");
  const auto decode = [] {
    resources::decode_one<unreadable_value>("!").IgnoreError();
  };
  decode();
  EXPECT_EQ(take_report(), "A codec threw std::string: !");
  resources::run_callback({"A listener", "news"}, decode);
  EXPECT_EQ(take_report(), "A codec in a callback of 'news' threw std::string: !");
}

TEST_P(callback_drill, a_consumer_that_throws_fails_the_send) {
  const bus messages{session_, "bus"};
  ASSERT_TRUE(succeeds(messages.open(context().new_address().to_string())));
  const bus_consumer consumer =
      messages.consume("topic", [](const std::string&) -> absl::StatusOr<std::string> { throw 7; });
  ASSERT_TRUE(succeeds(consumer.ready()));
  expect_failure(finish(messages.send("topic", "")).status(), "A consumer threw int");
  EXPECT_EQ(take_report(), "A consumer of 'bus' threw int");
}

// That is a way to fail a task, which is then tried again.
TEST_P(callback_drill, a_task_is_tried_again_if_its_handler_throws) {
  const tasks<> list{session_, "tasks"};
  const auto tries = std::make_shared<int>(0);
  const task_worker worker = list.work([tries](const assigned_task<std::string>&) {
    if (++*tries == 1) throw std::runtime_error{"first"};
    if (*tries == 2) throw 2;
    return absl::OkStatus();
  });
  ASSERT_TRUE(succeeds(list.run("task")));
  EXPECT_EQ(*tries, 3) << "a task is tried until its handler returns";
  EXPECT_EQ(take_report(), "");
}

TEST(a_broken_invariant, is_not_caught_with_the_exceptions_of_users) {
  EXPECT_THROW(resources::run_callback({"A listener"}, [] { throw check_abort{}; }), check_abort);
}

INSTANTIATE_TEST_SUITE_P(seeds, callback_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::callback_test
