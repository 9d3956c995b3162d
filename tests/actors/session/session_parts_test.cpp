// SPDX-License-Identifier: Apache-2.0
// The link, the live session and the lifecycle, each without an actor: the test gives the time.
#include "actors/base/parse.hpp"
#include "actors/session/session_lifecycle.hpp"

#include "tests/actors/recording_network.hpp"
#include "tests/actors/session/written_requests.hpp"

namespace atomix::actors::session_parts_test {
namespace {

/// From server 1 at a:1. Server 2 is at b:1.
wire::ServerHello hello_led_by(std::uint64_t leader) {
  wire::ServerHello hello;
  hello.set_id(1);
  hello.set_relays(true);
  hello.mutable_leadership()->set_term(1);
  hello.mutable_leadership()->set_leader(leader);
  hello.add_members()->set_address("b:1");
  hello.mutable_members(0)->set_id(2);
  return hello;
}

session_options options_without_relays() {
  session_options options;
  options.servers = {{"a", 1}};
  options.calls_for_others = true;  // such a client takes no relay
  return options;
}

struct lone_client : testing::Test {
  recording_network network;
  silent_handler handler;
  session_mailbox mailbox{options_without_relays()};
  std::vector<certainty> outcomes;

  session_call command() {
    const auto note = [this](const auto& r) {
      outcomes.push_back(certainty_of(r.status()));
    };
    return {false, {}, "operation", {}, note};
  }
};

struct lone_link : lone_client {
  prng random{1};
  leader_link link{network, handler, mailbox, random};

  lone_link() {
    link.on_tick(0, no_deadline);
    link.on_opened(network.last, 0);
  }
};

TEST_F(lone_link, its_hello_has_the_flags_that_0_13_reads) {
  const auto hello = parse<wire::ClientHello>(network.sent[network.last].at(0)).value();
  EXPECT_TRUE(hello.hears_denials());
  EXPECT_TRUE(hello.takes_parts());
}

TEST_F(lone_client, a_server_that_lacks_a_flag_of_0_13_ends_the_client_with_the_upgrade_step) {
  session_lifecycle life{network, handler, mailbox, 1, [] {}};
  life.on_tick(0);
  const net::connection_id server = network.last;
  life.on_opened(server, 0);
  wire::ServerHello hello = hello_led_by(1);
  hello.clear_relays();
  life.on_frames(server, inbound_of(server, net::frame_type::server_hello, hello).frames, 0);
  EXPECT_FALSE(life.finish_turn(0));
  EXPECT_EQ(mailbox.state(), session_state::closed);
  EXPECT_NE(mailbox.server_errors().find("before 0.13.0: stop all members"), std::string::npos);
  EXPECT_EQ(network.sent[server].size(), 1U) << "only the hello";
}

TEST_F(lone_link, moves_to_the_leader_that_a_follower_names) {
  const net::connection_id first = network.last;
  EXPECT_FALSE(link.on_hello(hello_led_by(2), 0));
  EXPECT_FALSE(link.uses(first));
  EXPECT_TRUE(link.uses(network.dialled.at("b:1").at(0)));
}

TEST_F(lone_link, looks_up_the_other_members_before_it_needs_them) {
  ASSERT_TRUE(link.on_hello(hello_led_by(1), 0));
  EXPECT_EQ(network.looked_up, std::vector<std::string>{"b"});
}

TEST_F(lone_link, keeps_its_place_at_a_busy_leader_while_it_asks_the_follower_again) {
  EXPECT_FALSE(link.on_hello(hello_led_by(2), 0));
  for (std::uint64_t now = 0; now < 1400; now += 100) {
    link.on_tick(now, no_deadline);
    if (link.uses(network.dialled.at("a:1").back())) {
      EXPECT_FALSE(link.on_hello(hello_led_by(2), now));
    }
  }
  EXPECT_GT(network.sent[network.dialled.at("a:1").front()].size(), 1U) << "hellos";
  EXPECT_EQ(network.dialled.at("a:1").size(), 1U);
  EXPECT_EQ(network.dialled.at("b:1").size(), 1U);
}

TEST_F(lone_link, dials_again_if_the_leaders_address_leads_to_a_follower) {
  EXPECT_FALSE(link.on_hello(hello_led_by(2), 0));
  const net::connection_id misled = network.last;
  link.on_opened(misled, 0);
  EXPECT_FALSE(link.on_hello(hello_led_by(2), 0));
  EXPECT_FALSE(link.uses(misled));
  EXPECT_NE(mailbox.server_errors().find("b:1 leads to another member"), std::string::npos);
}

TEST(server_errors, name_each_server_once_and_repeat_no_question) {
  session_mailbox mailbox{session_options{}};
  mailbox.record_error({"a", 1}, "Connection refused by a:1: no program listens there. Is it up?");
  mailbox.record_error({"b", 1}, "another cluster");
  EXPECT_EQ(
      mailbox.server_errors(),
      "Connection refused by a:1: no program listens there; b:1: another cluster");
}

TEST(spare_connections_test, the_deadline_doubles_when_it_is_missed_and_has_jitter) {
  constexpr auto dialling = spare_connection::stage::dialling;
  recording_network network;
  prng random{1};
  spare_connections spares{network, random};
  const net::address server{"a", 1};
  const std::uint64_t first = spares.deadline_ms(server, dialling, 0);
  EXPECT_NE(spares.deadline_ms(server, dialling, 0), first);
  spares.keep({net::connection_id{1}, server, dialling, first});
  EXPECT_TRUE(spares.take(server, first - 1));
  spares.keep({net::connection_id{1}, server, dialling, first});
  EXPECT_FALSE(spares.take(server, first));
  EXPECT_LT(first, 7'500U);
  EXPECT_GE(spares.deadline_ms(server, dialling, 0), 10'000U);
}

TEST_F(lone_link, counts_silence_from_its_ping_and_not_from_the_last_answer) {
  ASSERT_TRUE(link.on_hello(hello_led_by(1), 0));
  link.attach(0);
  link.on_tick(9000, no_deadline);  // after a pause of this process
  link.on_tick(9399, no_deadline);
  EXPECT_TRUE(link.is_attached());
  link.on_tick(9400, no_deadline);
  EXPECT_FALSE(link.is_attached());
}

TEST_F(lone_link, leaves_a_server_that_sends_events_but_answers_no_ping) {
  ASSERT_TRUE(link.on_hello(hello_led_by(1), 0));
  link.attach(0);
  constexpr std::uint64_t answers_end_ms = 10'000;
  std::uint64_t now = 0;
  while (link.is_attached() && now < 2 * answers_end_ms) {
    now += 20;
    link.on_received(now);
    if (now <= answers_end_ms && now % 2'000 == 0) link.on_answer(now);
    link.on_tick(now, no_deadline);
  }
  EXPECT_GT(now, answers_end_ms);
  EXPECT_LE(now, answers_end_ms + 3'000);
}

TEST_F(lone_link, a_live_session_sends_commands_once_attached_and_again_when_they_are_overdue) {
  live_session session{session_id{7}, session_lease{0, 60'000}, link, mailbox};
  const auto copies = [&] {
    return std::ranges::count_if(requests_in(link.out()).requests(), &wire::Request::has_command);
  };
  session.add(command(), 0);
  EXPECT_EQ(copies(), 0);
  session.reattach(0);
  session.resend_overdue(resend_after_ms - 1);
  EXPECT_EQ(copies(), 1);
  link.flush(resend_after_ms - 1);
  EXPECT_EQ(copies(), 0);
  session.resend_overdue(resend_after_ms);
  EXPECT_EQ(copies(), 1);
  session.begin_close(resend_after_ms);
  session.add(command(), resend_after_ms);
  session.abort(absl::AbortedError("ended"));
  EXPECT_EQ(outcomes, (std::vector{certainty::not_done, certainty::unknown}));
}

TEST_F(lone_link, a_live_session_attaches_in_a_frame_without_calls) {
  ASSERT_TRUE(link.on_hello(hello_led_by(1), 0));
  live_session session{session_id{7}, session_lease{0, 60'000}, link, mailbox};
  session.reattach(0);
  session.add(command(), 0);
  link.flush(0);
  EXPECT_EQ(network.sent[network.last].size(), 3U) << "the hello, the attach, and the command";
  session.abort(absl::AbortedError("ended"));
}

TEST_F(lone_client, the_lifecycle_ends_the_session_with_its_lease_and_opens_the_next_one) {
  session_lifecycle life{network, handler, mailbox, 1, [] {}};
  const auto receive = [&](net::frame_type type, const auto& message) {
    life.on_frames(network.last, inbound_of(network.last, type, message).frames, 0);
    ASSERT_TRUE(life.finish_turn(0));
  };
  life.on_tick(0);
  life.on_opened(network.last, 0);
  mailbox.add(command(), [] {});
  receive(net::frame_type::server_hello, hello_led_by(1));
  const auto requests = parse<wire::RequestBatch>(network.sent[network.last].back());
  wire::ResponseBatch responses;
  auto* const opened = responses.add_responses()->mutable_session_opened();
  opened->set_token(requests.value().requests(0).open_session().token());
  opened->set_session(7);
  opened->set_timeout_ms(1000);
  receive(net::frame_type::responses, responses);
  life.on_tick(899);
  EXPECT_EQ(mailbox.id(), session_id{7});
  life.on_tick(900);
  EXPECT_EQ(mailbox.state(), session_state::connecting);
  EXPECT_EQ(outcomes, std::vector{certainty::unknown});
}

TEST_F(lone_client, the_lifecycle_ignores_what_follows_a_redirect_and_greets_the_new_leader) {
  session_lifecycle life{network, handler, mailbox, 1, [] {}};
  const auto receive = [&](net::frame_type type, const auto& message) {
    life.on_frames(network.last, inbound_of(network.last, type, message).frames, 0);
    ASSERT_TRUE(life.finish_turn(0));
  };
  life.on_tick(0);
  life.on_opened(network.last, 0);
  receive(net::frame_type::server_hello, hello_led_by(1));
  const auto requests = parse<wire::RequestBatch>(network.sent[network.last].back());
  wire::ResponseBatch responses;
  auto* const leadership = responses.add_responses()->mutable_redirect()->mutable_leadership();
  leadership->set_term(2);
  leadership->set_leader(2);
  auto* const opened = responses.add_responses()->mutable_session_opened();
  opened->set_token(requests.value().requests(0).open_session().token());
  opened->set_session(7);
  opened->set_timeout_ms(1000);
  receive(net::frame_type::responses, responses);
  life.on_opened(network.last, 0);
  ASSERT_EQ(network.sent[network.last].size(), 1U);
  EXPECT_EQ(network.sent[network.last].front().type, net::frame_type::client_hello);
}

}  // namespace
}  // namespace atomix::actors::session_parts_test
