// SPDX-License-Identifier: Apache-2.0
// The order in which a session delivers replies, events and answers to queries.

#include "resources/handle/forwarding_invoker.hpp"
#include "resources/session.pb.h"

#include <atomic>

#include "tests/actors/session/scripted_server.hpp"

namespace atomix::actors::session_order_test {
namespace {

using strings = std::vector<std::string>;

TEST_F(scripted, events_come_before_the_answer_to_a_query_that_saw_them) {
  connect();
  session->listen("r", [&](index_t, std::string_view) { told.add("event"); });
  query("a", told, "query");
  (void)request(body::kQuery);
  respond({event(1, 15, 0), answer(1, 20)});
  ASSERT_TRUE(told.await([](const auto& all) { return all.size() == 2; }));
  EXPECT_EQ(told.all(), (strings{"event", "query ok"}));
}

TEST_F(scripted, the_answer_of_a_server_that_leads_no_more_does_not_count) {
  connect();
  query("a", told, "query");
  (void)request(body::kQuery);
  respond({pong(2, 0), answer(1, 15)});
  ASSERT_TRUE(states.await(session_state::suspended));
  respond({pong(2, 1)});
  (void)request(body::kQuery, 2);
  EXPECT_EQ(told.all(), strings{});
  respond({answer(1, 20)});
  ASSERT_TRUE(told.await("query ok"));
}

TEST_F(scripted, an_answer_that_waits_for_events_is_delivered_at_the_end) {
  connect();
  session->listen("r", [&](index_t, std::string_view) { told.add("event"); });
  session->watch_state([&](session_state s) {
    if (s == session_state::expired) told.add("the end");
  });
  command("a", told, "command");
  query("b", told, "query");
  (void)request(body::kQuery);
  wire::Response gone;
  gone.mutable_session_gone()->set_session(id);
  respond({event(1, 15, 1), answer(1, 15), gone});
  ASSERT_TRUE(told.await([](const auto& all) { return all.size() == 3; }));
  EXPECT_EQ(told.all(), (strings{"query ok", "the end", "command ABORTED"}));
}

// A lock that it grants may belong to another client by then.
TEST_F(scripted, an_answer_that_waited_for_an_earlier_one_ends_with_the_session) {
  start(1'000);
  accept();
  open_session(1'000);
  answer_pings();
  command("a", told, "unanswered");
  command("b", told, "held back");
  (void)request(body::kCommand, 2);
  respond({reply(2, 11)});
  EXPECT_TRUE(states.await(session_state::expired));
  ASSERT_TRUE(told.await([](const auto& all) { return all.size() == 2; }));
  EXPECT_EQ(told.all(), (strings{"unanswered ABORTED", "held back ABORTED"}));
}

TEST_F(scripted, a_command_that_is_withdrawn_early_is_not_sent) {
  connect();
  session->withdrawable_command(
      {"r", "t"}, "write", tell(told, "write"), {[] { return true; }, "nothing"});
  ASSERT_TRUE(told.await([](const auto& all) { return !all.empty(); }));
  EXPECT_EQ(told.all(), strings{"write CANCELLED"});
}

TEST_F(scripted, a_withdrawn_command_is_sent_again_as_its_substitute) {
  connect();
  const auto is_withdrawn = std::make_shared<std::atomic<bool>>(false);
  // The withdrawal passes through a wrapper.
  resources::forwarding_invoker{session}.withdrawable_command(
      {"r", "t"},
      "write",
      tell(told, "write"),
      {[is_withdrawn] { return is_withdrawn->load(); }, "nothing"});
  const auto sent = [this](std::size_t number) {
    log::Entry entry;
    EXPECT_TRUE(entry.ParseFromString(request(body::kCommand, number).command().entry()));
    return absl::StrCat(entry.command().sequence(), " ", entry.command().operation());
  };
  EXPECT_EQ(sent(1), "1 write");
  *is_withdrawn = true;
  respond({pong(2, 0)});
  ASSERT_TRUE(states.await(session_state::suspended));
  respond({pong(2, 1)});
  EXPECT_EQ(sent(2), "1 nothing");
}

// The cluster bounds what may wait for a client: also what waits for its callbacks.
TEST_F(scripted, acknowledges_events_only_once_their_callbacks_have_run) {
  struct held_queue : callback_queue {
    void post(std::function<void()> callback) override { waiting.add(std::move(callback)); }
    log_of<std::function<void()>> waiting;
  };
  const auto held = std::make_shared<held_queue>();
  callbacks = held;
  connect();
  respond({event(1, 15, 0)});
  const auto events_seen = [this](std::size_t command_number) {
    command("a", told, "command");
    log::Entry entry;
    EXPECT_TRUE(entry.ParseFromString(request(body::kCommand, command_number).command().entry()));
    return entry.command().events_seen();
  };
  EXPECT_EQ(events_seen(1), 0U);
  ASSERT_EQ(held->waiting.all().size(), 1U);
  held->waiting.all().front()();
  EXPECT_EQ(events_seen(2), 1U);
}

}  // namespace
}  // namespace atomix::actors::session_order_test
