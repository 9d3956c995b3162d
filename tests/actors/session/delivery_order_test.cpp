// SPDX-License-Identifier: Apache-2.0
// `pending_calls`, and `delivery_order`, which completes them.
#include "actors/session/delivery_order.hpp"

#include <gtest/gtest.h>

#include "tests/actors/session/written_requests.hpp"

namespace atomix::actors::delivery_order_test {
namespace {

using strings = std::vector<std::string>;

struct session_calls : testing::Test {
  session_mailbox mailbox{{}};
  pending_calls calls{session_id{7}};
  delivery_order order;
  net::request_writer out;
  strings log;

  session_calls() {
    mailbox.listen("r", [this](index_t, std::string_view) { log.emplace_back("event"); });
  }
  session_call call(const std::string& name) {
    return {false, {"r", "t"}, name, {}, [this, name](const absl::StatusOr<outcome>& r) {
              log.push_back(name + " " + absl::StatusCodeToString(r.status().code()));
            }};
  }
  void command(const std::string& name) { calls.add_command(call(name), 0, 1, &out); }
  /// Returns the index that the query must see.
  std::uint64_t query(const std::string& name) {
    calls.add_query(call(name), 1, &out);
    return requests_in(out).requests().rbegin()->query().seen_index();
  }
  void reply(std::uint64_t sequence, std::uint64_t index, std::uint32_t code = 0) {
    calls.on_reply(net::command_reply{.sequence = sequence, .index = index, .code = code}, 2);
  }
  void answer(std::uint64_t id, std::uint64_t index) {
    order.add(calls.on_reply(net::query_reply{.id = id, .index = index}, 2).value());
  }
  void event(std::uint64_t number, std::uint64_t index, std::uint64_t after_sequence) {
    wire::Event e;
    e.set_number(number);
    e.set_index(index);
    e.set_after_sequence(after_sequence);
    e.set_resource("r");
    order.add(e);
  }
  strings deliver() {
    order.deliver(calls, mailbox);
    return std::exchange(log, {});
  }
};

TEST_F(session_calls, complete_once_and_in_order_whatever_the_order_of_replies) {
  command("first");
  command("second");
  reply(2, 11, 4'000'000'000U);  // no such code
  EXPECT_EQ(deliver(), strings{});
  for (const std::uint64_t sequence : {2U, 1U, 1U, 3U})
    reply(sequence, 10);
  EXPECT_EQ(deliver(), (strings{"first OK", "second UNKNOWN"}));
}

TEST_F(session_calls, large_messages_do_not_put_off_the_resend_of_an_overtaken_command) {
  command("lost");
  command("overtaking");
  calls.on_progress(50);
  EXPECT_EQ(calls.waiting_since_ms(), 50U);
  reply(2, 11);
  calls.on_progress(90);
  EXPECT_EQ(calls.waiting_since_ms(), 50U);
  calls.resend_all(1'050, out);
  calls.on_progress(1'100);
  EXPECT_EQ(calls.waiting_since_ms(), 1'100U);
}

TEST_F(session_calls, large_messages_do_not_put_off_the_resend_of_a_lost_query) {
  query("lost");
  query("may overtake");
  calls.on_progress(5'000);
  answer(2, 11);
  calls.on_progress(5'100);
  EXPECT_EQ(calls.waiting_since_ms(), 5'100U);
  query("much later");
  answer(3, 11);
  calls.on_progress(5'200);
  EXPECT_EQ(calls.waiting_since_ms(), 5'100U);
  calls.resend_all(7'100, out);
  calls.on_progress(7'200);
  EXPECT_EQ(calls.waiting_since_ms(), 7'200U);
}

TEST_F(session_calls, are_sent_again_from_the_first_without_a_reply) {
  for (const char* name : {"answered", "lost", "overtaking"})
    command(name);
  reply(1, 10);
  reply(3, 12);
  out.clear();
  calls.resend_all(50, out);
  ASSERT_EQ(requests_in(out).requests_size(), 2);
  EXPECT_EQ(requests_in(out).requests(0).command().sequence(), 2U);
  EXPECT_EQ(calls.waiting_since_ms(), 50U);
  EXPECT_EQ(deliver(), strings{"answered OK"});
  EXPECT_FALSE(calls.resend_from(1, out));
}

// Also when the next server that it asks lags behind.
TEST_F(session_calls, a_query_sees_what_the_session_has_seen) {
  EXPECT_EQ(query("a"), 7U) << "its opening";
  answer(1, 12);
  EXPECT_EQ(query("b"), 12U);
  answer(2, 9);
  EXPECT_EQ(query("c"), 12U);
  command("d");
  reply(1, 20);
  EXPECT_EQ(query("e"), 20U);
}

// A refused command has its place in the log too.
TEST_F(session_calls, an_event_comes_before_a_later_reply_that_is_an_error) {
  command("command");
  reply(1, 10, 9);
  event(1, 5, 0);
  EXPECT_EQ(deliver(), (strings{"event", "command FAILED_PRECONDITION"}));
}

// The reply was lost with a connection, and comes again through the log. The next leader answers
// the queries at once.
TEST_F(session_calls, the_answer_to_a_query_waits_for_events_that_wait_for_replies) {
  command("command");
  for (const char* name : {"older", "query", "later"})
    query(name);
  event(1, 15, 1);
  answer(1, 14);
  answer(2, 15);
  answer(3, 15);
  EXPECT_EQ(deliver(), strings{"older OK"});
  reply(1, 10);
  EXPECT_EQ(deliver(), (strings{"command OK", "event", "query OK", "later OK"}));
}

}  // namespace
}  // namespace atomix::actors::delivery_order_test
