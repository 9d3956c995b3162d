// SPDX-License-Identifier: Apache-2.0
// The classes of the gateway, without an actor.
#include "actors/gateway/client_limits.hpp"
#include "actors/gateway/gateway_state.hpp"

#include "tests/actors/recording_network.hpp"

namespace atomix::actors {
namespace {

constexpr net::connection_id first_client{1};
constexpr net::connection_id second_client{2};
constexpr connection_limits ten_bytes{.bytes_max = 10};

TEST(attachments_test, a_gap_is_reported_once_and_a_reply_frees_the_bytes_of_its_command) {
  attachments all;
  wire::Attach request;
  request.set_session(5);
  request.set_next_sequence(4);
  ASSERT_TRUE(all.attach(first_client, request).value());
  attachment& a = *all.find(session_id{5}, first_client);
  EXPECT_EQ(a.classify(5), attachment::order::after_new_gap);
  EXPECT_EQ(a.classify(6), attachment::order::after_reported_gap);
  a.add_command(shared_bytes{std::string(8, 'x')});
  EXPECT_EQ(a.classify(4), attachment::order::repeated);
  EXPECT_TRUE(absl::IsResourceExhausted(a.check_command(3, ten_bytes)));
  all.disconnect(first_client);
  ASSERT_NE(all.find(session_id{5}), nullptr) << "a command is in flight";
  session_reply reply;
  reply.reply.sequence = 4;
  EXPECT_FALSE(a.accept_reply(reply));
  EXPECT_TRUE(a.check_command(10, ten_bytes).ok());
}

TEST(attachments_test, a_close_that_waits_for_a_held_reply_outlives_the_connection) {
  attachments all;
  wire::Attach request;
  request.set_session(5);
  request.set_next_sequence(4);
  ASSERT_TRUE(all.attach(first_client, request).value());
  attachment& a = *all.find(session_id{5}, first_client);
  a.add_command(shared_bytes{std::string("command")});
  a.add_closing(shared_bytes{std::string("close")});
  session_reply reply;
  reply.reply.sequence = 4;
  ASSERT_FALSE(a.accept_reply(reply));
  ASSERT_EQ(all.disconnect(first_client), std::vector{session_id{5}});
  EXPECT_EQ(all.find(session_id{5})->take_closing().view(), "close");
}

TEST(attachments_test, a_close_does_not_overtake_a_dropped_command) {
  attachment a;
  a.drop_command();
  a.add_closing(shared_bytes{std::string("close")});
  EXPECT_FALSE(a.has_waiting());
  a.add_command(shared_bytes{std::string("command")});
  a.add_closing(shared_bytes{std::string("close")});
  EXPECT_EQ(a.take_closing().view(), "close");
}

// After a reconnect, the client has repeated the commands 4 to 6.
struct repeated_commands : testing::Test {
  attachments all;
  attachment* a = nullptr;

  void SetUp() override {
    wire::Attach request;
    request.set_session(5);
    request.set_next_sequence(4);
    ASSERT_TRUE(all.attach(first_client, request).value());
    a = all.find(session_id{5}, first_client);
    std::vector<session_reply> held;
    a->resume(5'000, held);
    for (const char* name : {"4", "5", "6"})
      a->add_command(shared_bytes{std::string(name)});
    a->mark_proposed({}, 1);
  }
};

TEST_F(repeated_commands, are_proposed_although_a_later_one_has_its_reply) {
  session_reply reply;
  reply.reply.sequence = 6;
  EXPECT_TRUE(a->accept_reply(reply));
  ASSERT_NE(a->next_waiting(), nullptr);
  EXPECT_EQ(a->next_waiting()->view(), "5");
}

TEST_F(repeated_commands, hold_back_nothing_once_the_client_has_their_replies) {
  EXPECT_TRUE(a->acknowledge(7));
  EXPECT_FALSE(a->has_proposed());
  for (const char* name : {"7", "8"})
    a->add_command(shared_bytes{std::string(name)});
  ASSERT_NE(a->next_waiting(), nullptr);
  EXPECT_EQ(a->next_waiting()->view(), "8");
}

TEST_F(repeated_commands, take_room_until_they_are_applied_although_the_client_begins_again) {
  wire::Attach request;
  request.set_session(5);
  request.set_next_sequence(3);
  ASSERT_TRUE(all.attach(second_client, request).value());
  all.disconnect(second_client);
  ASSERT_EQ(all.bytes_in_flight(), 1U);
  session_reply reply;
  reply.reply.sequence = 4;
  EXPECT_FALSE(a->accept_reply(reply));
  EXPECT_EQ(all.bytes_in_flight(), 0U);
}

TEST_F(repeated_commands, take_room_although_a_crowded_leader_forgets_those_that_wait) {
  wire::Attach other;
  for (std::uint64_t number = 10; number < 100'010; ++number) {
    other.set_session(number);
    ASSERT_TRUE(all.attach(net::connection_id{number}, other).value());
  }
  EXPECT_TRUE(all.disconnect(first_client).empty());
  ASSERT_EQ(all.bytes_in_flight(), 1U);
  EXPECT_EQ(a->expected(), 5U);
}

TEST(session_openings_test, a_repeated_token_counts_for_the_last_connection_only) {
  session_openings openings;
  for (unsigned i = 0; i < openings_max; ++i)
    ASSERT_TRUE(openings.add(std::to_string(i), first_client).ok());
  EXPECT_TRUE(absl::IsResourceExhausted(openings.add("more", first_client)));
  EXPECT_TRUE(openings.add("0", second_client).ok());
  EXPECT_TRUE(openings.add("more", first_client).ok());
  openings.disconnect(first_client);
  EXPECT_TRUE(openings.take("more").is_none());
  EXPECT_EQ(openings.take("0"), second_client);
}

TEST(read_queue_test, a_query_never_joins_a_read_that_has_started) {
  read_queue reads;
  query_order query;
  query.connection = first_client;
  ASSERT_TRUE(reads.admit(query, 8, ten_bytes).value());
  reads.await_index(query_order{query});
  ASSERT_EQ(reads.start_read(), 1U);
  query.id = 1;
  EXPECT_TRUE(absl::IsResourceExhausted(reads.admit(query, 3, ten_bytes).status()));
  ASSERT_TRUE(reads.admit(query, 2, ten_bytes).value());
  reads.await_index(query_order{query});
  EXPECT_EQ(reads.finish_read(1).value().size(), 1U);
  ASSERT_EQ(reads.start_read(), 2U);
  reads.disconnect(first_client);
  EXPECT_TRUE(reads.finish_read(2).value().empty());
}

TEST(keep_alive_batch_test, the_shortest_timeout_decides_when_the_newest_values_are_due) {
  const keep_alive_batch::time_point start;
  const auto due = start + std::chrono::milliseconds{200};
  keep_alive_batch batch;
  log::KeepAlive k;
  k.set_replies_seen(7);
  EXPECT_EQ(batch.add(k, 60'000, start), start + std::chrono::seconds{1});
  k.set_replies_seen(6);
  EXPECT_EQ(batch.add(k, 1'000, start), due);
  EXPECT_FALSE(batch.add(k, 2'000, start));
  EXPECT_FALSE(batch.take_due(start));
  log::Entry entry;
  ASSERT_TRUE(entry.ParseFromString(batch.take_due(due).value()));
  EXPECT_EQ(entry.keep_alives().sessions(0).replies_seen(), 7U);
  EXPECT_FALSE(batch.take_due(due));
}

TEST(responses_test, each_open_connection_gets_one_frame) {
  recording_network network;
  responses out;
  for (const net::connection_id to : {first_client, second_client, first_client}) {
    out.connect(network, to, 1'000);
    out.to(to).add().mutable_pong();
  }
  out.disconnect(second_client);
  out.send(0);
  out.send(0);
  EXPECT_EQ(network.sent[first_client].size(), 1U);
  EXPECT_TRUE(network.sent[second_client].empty());
}

TEST(responses_test, a_small_answer_overtakes_a_large_one_but_no_event) {
  recording_network network;
  responses out;
  out.connect(network, first_client, 1U << 20U);
  out.begin_pacing(first_client);
  const auto answer = [&](const std::string& result) {
    out.for_answer(first_client, result.size()).add().mutable_query_reply()->set_result(result);
    out.send(0);
    return std::ranges::count(
        network.sent[first_client], net::frame_type::responses, &net::frame::type);
  };
  EXPECT_EQ(answer(std::string(1U << 20U, 'a')), 0) << "it goes in parts";
  EXPECT_EQ(answer("small"), 1);
  out.add_event(first_client, {}, {});
  EXPECT_EQ(answer("small"), 1);
  out.ahead(first_client).add().mutable_pong();
  EXPECT_EQ(answer("small"), 2);
}

TEST(client_access_test, entries_are_inspected_once_there_are_rules) {
  const replica_setup setup;
  client_access access{setup};
  EXPECT_TRUE(access.authorize_maintenance(session_id{5}, "forged").ok());
  access_guard guard;
  guard.rules.by_principal["alice"]["a/"] = access_level::read;
  EXPECT_TRUE(access.update(guard));
  EXPECT_TRUE(absl::IsPermissionDenied(access.authorize_maintenance(session_id{5}, "forged")));
  EXPECT_TRUE(access.authorize_event("alice", "a/1"));
  EXPECT_FALSE(access.authorize_event("alice", "b/1"));
  EXPECT_EQ(access.denied(), 2U);
}

}  // namespace

}  // namespace atomix::actors
