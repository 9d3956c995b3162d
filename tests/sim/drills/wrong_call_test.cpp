// SPDX-License-Identifier: Apache-2.0
// Public calls that must fail with their reason, and answers that a handle cannot read.
#include "resources/bus/bus.hpp"
#include "resources/counter/counter.hpp"
#include "resources/group/group.hpp"
#include "resources/handle/direct_port.hpp"
#include "resources/lock/lock.hpp"
#include "resources/map/map.hpp"
#include "resources/multimap/multimap.hpp"
#include "resources/queue/queue.hpp"
#include "resources/set/set.hpp"
#include "resources/topic/topic.hpp"
#include "resources/value/value.hpp"

#include "instrumentation/limit.hpp"

#include <absl/strings/str_cat.h>

#include <chrono>
#include <utility>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::wrong_call_test {
namespace {

constexpr std::size_t drilled_event_bytes_max = 1'000;

/// A session with servers of another version: no event can be read, and `reply` replaces all
/// replies.
class other_version final : public invoker {
 public:
  other_version(std::shared_ptr<invoker> session, std::string reply)
      : session_(std::move(session)), reply_(std::move(reply)) {}

  /// The next command finds too many others under way.
  void refuse_once() { is_full_ = true; }

  void command(const resource_name& to, std::string operation, completion done) override {
    if (std::exchange(is_full_, false))
      return done(too_many_at_once(absl::ResourceExhaustedError("too many calls")));
    session_->command(to, std::move(operation), replacing(std::move(done)));
  }
  void query(
      const resource_name& to, std::string operation, consistency level, completion done) override {
    session_->query(to, std::move(operation), level, replacing(std::move(done)));
  }
  listener_id listen(const std::string& resource, event_listener listener) override {
    return session_->listen(resource, [to = std::move(listener)](index_t at, std::string_view) {
      to(at, std::string_view{"\0\xff", 2});
    });
  }
  listener_id watch_state(state_listener listener) override {
    return session_->watch_state(std::move(listener));
  }
  void forget(listener_id listener) override { session_->forget(listener); }

 private:
  [[nodiscard]] completion replacing(completion done) const {
    return [done = std::move(done), result = reply_](absl::StatusOr<outcome> reply) {
      if (reply.ok()) reply->result = result;
      done(std::move(reply));
    };
  }

  std::shared_ptr<invoker> session_;
  std::string reply_;
  bool is_full_ = false;
};

class wrong_call_drill : public drill {
 protected:
  wrong_call_drill() : drill(1, with_small_events) {}

  static void with_small_events(actors::replica_setup& setup) {
    setup.sessions.event_bytes_max = drilled_event_bytes_max;
  }

  [[nodiscard]] static future<std::string> send(
      invoker& by, const std::string& address, std::size_t bytes) {
    const promise<std::string> answer;
    const auto done = [answer](const absl::StatusOr<std::string>& given) {
      answer.set(given);
    };
    by.direct()->request(
        address, "service", std::string(bytes, 'x'), std::chrono::seconds{1}, done);
    return answer.get_future();
  }

  const std::shared_ptr<actors::session> session_ = connect();
};

TEST_P(wrong_call_drill, names_must_be_short_and_valid_utf_8) {
  const std::string longest(1'024, 'n');
  for (const char* name : {"\xc2\x80", "\xed\x9f\xbf", "\xf4\x8f\xbf\xbf", longest.c_str()})
    ASSERT_TRUE(succeeds(queue<>{session_, name}.offer("x"))) << "a call with a valid name";
  const std::string too_long = longest + 'n';
  // Overlong, a surrogate, beyond Unicode, cut off.
  for (const char* name :
       {"\xc1\xbf",
        "\xe0\x9f\xbf",
        "\xed\xa0\x80",
        "\xf4\x90\x80\x80",
        "\xe2\x82",
        too_long.c_str()}) {
    const group wrong{session_, name};
    EXPECT_TRUE(fails(wrong.join(), kInvalidArgument, "UTF-8")) << "a command with a wrong name";
    EXPECT_TRUE(fails(wrong.members(), kInvalidArgument, "UTF-8")) << "a query with a wrong name";
    const subscription changes = wrong.on_change([](const group_change&) {});
    EXPECT_TRUE(fails(changes.ready(), kInvalidArgument, "UTF-8")) << "listening with a wrong name";
  }
  EXPECT_TRUE(fails(counter{session_, ""}.set(1), kInvalidArgument, "name"))
      << "a call without a name";
}

TEST_P(wrong_call_drill, wrong_types_malformed_commands_and_large_calls_are_refused) {
  const counter number{session_, "number"};
  ASSERT_TRUE(succeeds(number.set(7)));
  EXPECT_TRUE(fails(lock{session_, "number"}.state(), kFailedPrecondition, "counter"))
      << "a query of another type";
  const promise<outcome> reply;
  session_->command({"number", "counter"}, "\x02\xff", [reply](const auto& r) { reply.set(r); });
  EXPECT_TRUE(fails(reply.get_future(), kInvalidArgument, "operation")) << "a malformed command";
  EXPECT_EQ(value_of(number.get()), 7) << "wrong calls change nothing";
  actors::session_options options;
  options.operation_bytes_max = 200;
  const value<std::string> text{connect(options), "text"};
  EXPECT_TRUE(fails(text.set(std::string(201, 'x')), kInvalidArgument, "limit of 200"))
      << "a large call";
  ASSERT_TRUE(succeeds(text.set(std::string(150, 'x')))) << "a call within the limit";
}

TEST_P(wrong_call_drill, a_session_cannot_ask_twice_for_a_lock) {
  const lock held{session_, "lock"};
  const lock awaited{connect(), "lock"};
  ASSERT_TRUE(succeeds(held.acquire()));
  EXPECT_TRUE(fails(held.acquire(), kFailedPrecondition, "not reentrant")) << "a second acquire";
  const future<lock_grant> first = awaited.acquire();
  EXPECT_TRUE(fails(awaited.acquire(), kFailedPrecondition, "already waits")) << "a second wait";
  EXPECT_TRUE(value_of(held.release())) << "the holder releases";
  ASSERT_TRUE(succeeds(first)) << "the first wait";
}

TEST_P(wrong_call_drill, wrong_addresses_large_messages_and_calls_after_the_end_are_refused) {
  const std::string nowhere = context().new_address().to_string();
  EXPECT_TRUE(fails(send(*session_, "a:b", 0), kInvalidArgument, "")) << "a message to no address";
  EXPECT_TRUE(fails(send(*session_, nowhere, (4U << 20U) + 1), kInvalidArgument, "limit"))
      << "a large message";
  const auto ended = actors::ended_session();
  EXPECT_EQ(to_string(ended->state()), "closed");
  EXPECT_TRUE(fails(send(*ended, nowhere, 0), kFailedPrecondition, "ended"))
      << "a message after the end";
  EXPECT_TRUE(fails(counter{ended, "number"}.get(), kFailedPrecondition, "ended"))
      << "a call after the end";
}

// The server repeats the name without control characters, and cuts it between two characters.
TEST_P(wrong_call_drill, a_client_of_another_cluster_is_refused_with_a_printable_reason) {
  actors::session_options options;
  options.cluster = "\x1b\xc2\x9bxy";
  for (int i = 0; i < 60; ++i)
    options.cluster += "\xc3\xa9";
  const auto refused = connect(options);
  EXPECT_EQ(refused->state(), session_state::closed) << "a refused client gives up";
  EXPECT_TRUE(contains(
      refused->server_errors(),
      absl::StrCat(R"(not '\x1b\xc2\x9b)", options.cluster.substr(3, 96), "... (26 more bytes)'")));
}

TEST_P(wrong_call_drill, unreadable_replies_become_errors) {
  const auto unreadable = std::make_shared<other_version>(session_, "\xff");
  const counter number{unreadable, "number"};
  const absl::Status added = finish(number.add_and_get(1)).status();
  EXPECT_TRUE(is_error(added, kInternal, "not be read")) << "a call with an unreadable reply";
  EXPECT_EQ(certainty_of(added), certainty::unknown) << "its outcome is unknown";
  const auto empty = std::make_shared<other_version>(session_, "");
  EXPECT_TRUE(fails(lock{empty, "other lock"}.acquire(), kInternal, "without a grant"));
  EXPECT_TRUE(fails(bus{empty, "bus"}.send("", ""), kUnimplemented, "direct"))
      << "a bus without a port";
}

TEST_P(wrong_call_drill, unreadable_events_become_errors) {
  const auto session = std::make_shared<other_version>(session_, "");
  const auto errors = std::make_shared<int>(0);
  const auto count = [errors](const auto& event) {
    *errors += absl::IsInternal(event.status) ? 1 : 0;
  };
  const subscription all[] = {
      value<std::string>{session, "v"}.on_change(count),
      map<>{session, "m"}.on_change(count),
      set<>{session, "s"}.on_change(count),
      multimap<>{session, "mm"}.on_change(count)};
  ASSERT_TRUE(succeeds(value<std::string>{session_, "v"}.set("x")));
  ASSERT_TRUE(succeeds(map<>{session_, "m"}.set("k", "x")));
  ASSERT_TRUE(succeeds(set<>{session_, "s"}.add("x")));
  ASSERT_TRUE(succeeds(multimap<>{session_, "mm"}.put("k", "x")));
  ASSERT_TRUE(wait_until([&] { return *errors == 4; })) << "listeners hear of unreadable events";
}

// This session does not override `when_there_is_room`, so the call is repeated at once.
TEST_P(wrong_call_drill, a_subscription_that_finds_no_room_is_repeated) {
  const auto session = std::make_shared<other_version>(session_, "");
  session->refuse_once();
  const subscription heard = topic<>{session, "other topic"}.subscribe([](const auto&) {});
  ASSERT_TRUE(succeeds(heard.ready())) << "a subscription that is refused once";
}

// Events are never skipped, so the session of the listener ends.
TEST_P(wrong_call_drill, an_event_beyond_the_limit_ends_the_session_of_its_listener) {
  actors::session_options options;
  options.reopen = false;
  const auto listener = connect(options);
  const subscription heard = topic<>{listener, "topic"}.subscribe([](const auto&) {});
  ASSERT_TRUE(succeeds(heard.ready()));
  const topic<> news{session_, "topic"};
  ASSERT_TRUE(succeeds(news.publish_and_wait(std::string(drilled_event_bytes_max - 10, 'x'))));
  EXPECT_EQ(to_string(listener->state()), "connected");
  ASSERT_TRUE(succeeds(news.publish(std::string(drilled_event_bytes_max, 'x'))));
  ASSERT_TRUE(wait_until([&] { return listener->state() == session_state::expired; }))
      << "an event beyond the limit ends the session";
}

// Offsets in a segment have 32 bits. The tiny limit is 4 KiB.
TEST_P(wrong_call_drill, a_write_beyond_the_limit_of_the_log_stops_the_server) {
  const extra_server& server = leader();
  const tiny_limits limits;
  static_cast<void>(value<std::string>{session_, "text"}.set(std::string(4'096, 'x')));
  ASSERT_TRUE(wait_until([&server] { return !server.is_running(); }))
      << "a write beyond the limit stops the server";
  EXPECT_TRUE(is_error(server.failure(), kInvalidArgument, "below 4 GiB"));
  ASSERT_TRUE(wait_until([this] { return to_string(session_->state()) == "suspended"; }))
      << "a session without a server is suspended";
}

// The offset in the segment may be beyond the tiny limit of 4 KiB.
TEST_P(wrong_call_drill, the_limit_of_the_log_is_for_one_write) {
  const value<std::string> text{session_, "text"};
  const tiny_limits limits;
  for (int i = 0; i < 8; ++i)
    ASSERT_TRUE(succeeds(text.set(std::string(1'000, 'x'))));
  EXPECT_TRUE(is_ok(leader().failure()));
}

INSTANTIATE_TEST_SUITE_P(seeds, wrong_call_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::wrong_call_test
