// SPDX-License-Identifier: Apache-2.0
// The gateway alone: what it sends to clients, message by message.
#include "tests/actors/gateway/lone_gateway.hpp"

namespace atomix::actors {
namespace {

// A client that got a later event first would take it for the next one, and skip the missed ones.
TEST_F(gateway_test, missed_events_come_first) {
  attach();
  EXPECT_EQ(heard(), words{"attached"});
  tell(reply(4));
  tell(event(8));
  EXPECT_EQ(heard(), words{});

  applied_output missed = event(7);
  missed.events.push_back(event(8).events.front());
  missed.resumed.push_back({session, 5'000});
  tell(std::move(missed));
  EXPECT_EQ(heard(), (words{"reply 4", "event 7", "event 8"}));
  tell(reply(5));
  tell(event(9));
  EXPECT_EQ(heard(), (words{"reply 5", "event 9"}));
}

// A batch may be cut into frames anywhere, and clients deliver each frame as it arrives.
TEST_F(gateway_test, answers_and_events_come_in_the_order_of_the_log) {
  attach();
  applied_output out;
  out.resumed.push_back({session, 5'000});
  for (const std::uint64_t i : {4U, 5U, 6U}) {
    out.replies.push_back(reply(i).replies.front());
    out.replies.back().reply.index = index_t{10 * i};
  }
  for (const std::uint64_t i : {39U, 50U, 51U, 70U}) {
    out.events.push_back(event(i).events.front());
    out.events.back().event.index = index_t{i};
  }
  heard();
  tell(std::move(out));
  EXPECT_EQ(
      heard(),
      (words{"event 39", "reply 4", "reply 5", "event 50", "event 51", "reply 6", "event 70"}));
}

TEST_F(gateway_test, missed_events_come_first_after_each_attach) {
  attach();
  tell(nothing_missed());
  attach(2, 4);
  tell(event(7));
  EXPECT_EQ(heard(), (words{"attached", "attached"}));
  tell(nothing_missed());
  tell(event(8));
  EXPECT_EQ(heard(), words{"event 8"});
}

// Clients repeat unanswered commands. The log must not grow with each repetition.
TEST_F(gateway_test, a_command_in_flight_is_not_proposed_again) {
  attach();
  tell(nothing_missed());
  tell(command(4));
  tell(command(5));
  node_heard.clear();
  attach(2, 4);
  tell(command(4));
  tell(command(5));
  EXPECT_EQ(node_heard, words{});
  tell(command(6));
  EXPECT_EQ(node_heard, words{"1 proposed"});
  tell(nothing_missed());
  heard();
  tell(reply(4));
  tell(reply(5));
  EXPECT_EQ(heard(), (words{"reply 4", "reply 5"}));
}

TEST_F(gateway_test, a_command_is_proposed_again_if_its_reply_was_lost) {
  attach();
  tell(nothing_missed());
  tell(command(4));
  tell(command(5));
  tell(reply(4));
  node_heard.clear();
  attach(2, 4);
  tell(nothing_missed());
  tell(command(4));
  tell(command(5));
  EXPECT_EQ(node_heard, (words{"1 proposed", "1 proposed"}));
  heard();
  tell(reply(5));  // of the first copy, which stands before the second one of 4
  tell(reply(4));
  EXPECT_EQ(heard(), (words{"reply 5", "reply 4"}));
}

TEST_F(gateway_test, held_replies_come_before_the_end_of_their_session) {
  attach();
  heard();
  applied_output last = reply(4);
  last.gone.push_back({session, true});
  tell(std::move(last));
  EXPECT_EQ(heard(), (words{"reply 4", "gone"}));
}

TEST_F(gateway_test, a_command_in_flight_outlives_its_connection) {
  attach();
  tell(nothing_missed());
  tell(command(4));
  tell(command(5));
  tell(connection_closed{client, absl::UnavailableError("gone")});
  tell(reply(4));  // is lost
  connect(client);
  node_heard.clear();
  attach(2, 5);
  tell(nothing_missed());
  tell(command(5));
  EXPECT_EQ(node_heard, words{});
  heard();
  tell(reply(5));
  EXPECT_EQ(heard(), words{"reply 5"});
  attach(3, 4);
  tell(command(4));
  EXPECT_EQ(node_heard, words{"1 proposed"});
}

TEST_F(gateway_test, a_command_is_proposed_again_if_its_held_reply_was_dropped) {
  attach();
  tell(command(4));
  tell(reply(4));
  tell(connection_closed{client, absl::UnavailableError("gone")});
  connect(client);
  node_heard.clear();
  attach(2, 4);
  tell(nothing_missed());
  tell(command(4));
  EXPECT_EQ(node_heard, words{"1 proposed"});
  heard();
  tell(reply(4));
  EXPECT_EQ(heard(), words{"reply 4"});
}

// It comes on a connection that the client has given up.
TEST_F(gateway_test, an_outdated_attach_is_ignored) {
  const net::connection_id later{2};
  connect(later);
  attach(2, 4, later);
  attach(1, 4);
  EXPECT_EQ(heard(), words{});
  tell(nothing_missed());
  heard(later);
  tell(event(7));
  EXPECT_EQ(heard(later), words{"event 7"});
}

// A restarted leader applies all commands again.
TEST_F(gateway_test, replies_from_before_the_attach_are_not_sent) {
  attach();
  tell(nothing_missed());
  heard();
  for (const std::uint64_t sequence : {1U, 2U, 3U, 4U})
    tell(reply(sequence));
  EXPECT_EQ(heard(), words{"reply 4"});
}

TEST_F(gateway_test, a_session_that_is_not_attached_gets_nothing) {
  tell(reply(4));
  tell(event(7));
  EXPECT_EQ(heard(), words{});
}

TEST_F(gateway_test, commands_that_wait_together_are_proposed_together) {
  attach();
  for (const std::uint64_t sequence : {4U, 5U})
    caf::anon_send(subject, command(sequence));
  tell(connection_opened{net::connection_id{2}, "another"});  // brings nothing, and comes last
  EXPECT_EQ(node_heard, words{"2 proposed"});
  tell(command(6));
  EXPECT_EQ(node_heard, (words{"2 proposed", "1 proposed"}));
}

// A session lives for months.
TEST_F(gateway_test, only_keep_alives_without_an_answer_count_as_too_many) {
  attach();
  tell(nothing_missed());
  node_heard.clear();
  for (int i = 0; i < 1'200; ++i) {
    keep_alive();
    applied_output out;
    out.kept.push_back({session, 0, 0});
    tell(std::move(out));
  }
  EXPECT_EQ(node_heard.size(), 1'200U);
  for (int i = 0; i < 1'200; ++i)
    keep_alive();
  EXPECT_EQ(node_heard.size(), 2'200U);
}

TEST_F(gateway_test, keep_alives_of_idle_sessions_go_into_the_log_together) {
  roster roster = lone_roster("n1");
  roster.features = {feature_keep_alives};
  tell(std::move(roster));
  const session_id other{9};
  attach();
  attach(1, 1, client, other);
  applied_output resumed = nothing_missed();
  resumed.resumed.push_back({other, 10'000});
  tell(std::move(resumed));
  keep_alive(session, 6);
  keep_alive(other, 6);
  EXPECT_EQ(node_heard, (words{"1 proposed", "1 proposed"})) << "clients wait for the first";
  node_heard.clear();
  keep_alive(other, 6);
  at.run_until(at.now() + 500 * sim::millisecond);
  keep_alive(session, 6);
  keep_alive(other, 6);
  EXPECT_EQ(node_heard, words{});
  at.run_until(at.now() + 500 * sim::millisecond);
  EXPECT_EQ(node_heard, words{"1 proposed, 2 sessions live"});
  keep_alive(session, 7);
  EXPECT_EQ(node_heard.back(), "1 proposed") << "others may wait until it has seen that event";
}

TEST_F(gateway_test, the_session_of_a_slow_consumer_expires_and_is_not_closed) {
  applied_output out;
  out.overflowed.push_back(session);
  tell(std::move(out));
  EXPECT_EQ(node_heard, words{"1 proposed, that a session may expire"});
}

TEST_F(gateway_test, an_atomic_query_alone_asks_for_a_read_index_at_once) {
  ask_atomically();
  EXPECT_EQ(node_heard, words{"read 1"});
}

TEST_F(gateway_test, a_query_in_flight_is_not_asked_again) {
  ask_atomically();
  ask_atomically();
  EXPECT_EQ(node_heard, words{"read 1"});
  query_answers answers;
  answers.answers.emplace_back().connection = client;
  tell(std::move(answers));
  EXPECT_EQ(heard(), words{"something else"});
  ask_atomically();
  EXPECT_EQ(node_heard, (words{"read 1", "read 2"}));
}

TEST_F(gateway_test, a_query_dropped_by_a_leader_change_is_asked_again) {
  ask_atomically();
  tell(leadership{term_t{2}, id_of("n2")});
  tell(leadership{term_t{3}, id_of("n1")});
  ask_atomically();
  EXPECT_EQ(node_heard, (words{"read 1", "read 2"}));
}

// No session is attached again yet: the answer would overtake events that it reflects.
TEST_F(gateway_test, an_answer_from_before_a_change_of_leaders_is_not_sent) {
  query_answers answers;
  answers.answers.emplace_back().connection = client;
  ask_atomically();
  tell(leadership{term_t{2}, id_of("n2")});
  tell(leadership{term_t{3}, id_of("n1")});
  heard();
  tell(std::move(answers));
  EXPECT_EQ(heard(), words{});
}

TEST_F(gateway_test, its_hello_has_the_flags_that_0_13_reads) {
  const auto hello = parse<wire::ServerHello>(network.sent[client].at(0)).value();
  EXPECT_TRUE(hello.serves_reads());
  EXPECT_TRUE(hello.takes_parts());
  EXPECT_TRUE(hello.relays());
}

// It has the other names from its options only. Clients would forget what other servers said.
TEST_F(gateway_test, a_newcomer_names_only_members_that_it_knows) {
  roster roster = lone_roster("n1");
  roster.members = {{id_of("n1"), "n1", "n1:1"}, {node_id{}, "n2", "n2:1"}};
  tell(std::move(roster));
  const auto hello = parse<wire::ServerHello>(network.sent[client].back()).value();
  ASSERT_EQ(hello.members_size(), 1);
  EXPECT_EQ(hello.members(0).name(), "n1");
  EXPECT_EQ(heard(), words{});
}

}  // namespace
}  // namespace atomix::actors
