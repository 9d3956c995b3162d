// SPDX-License-Identifier: Apache-2.0
// The gateway alone: how an administrator closes a session, and how expiries are counted.
#include "actors/gateway/session_faces.hpp"

#include "tests/actors/gateway/lone_gateway.hpp"

namespace atomix::actors {
namespace {

struct closing_test : gateway_test {
  static constexpr net::connection_id other{2};

  closing_test() {
    attach();
    tell(nothing_missed());
    connect(other);
    heard();
  }
  void ask_to_end(bool is_own) {
    wire::RequestBatch batch;
    wire::EndSession& request = *batch.add_requests()->mutable_end_session();
    request.set_session(session.value());
    request.set_is_own(is_own);
    tell(inbound_of(other, net::frame_type::requests, batch));
  }
  void apply(gone_session gone) {
    applied_output out;
    out.gone.push_back(gone);
    tell(std::move(out));
  }
  /// The answers to `ask_to_end` since the last call.
  words outcomes() {
    words found;
    for (const net::frame& f : std::exchange(network.sent[other], {})) {
      if (f.type != net::frame_type::responses) continue;
      const wire::ResponseBatch batch = parse<wire::ResponseBatch>(f).value();
      for (const wire::Response& r : batch.responses()) {
        const auto code = static_cast<absl::StatusCode>(r.session_ended().code());
        if (r.has_session_ended()) found.push_back(absl::StatusCodeToString(code));
      }
    }
    return found;
  }
};

TEST_F(closing_test, it_is_a_mark_in_the_log_and_is_answered_when_that_is_applied) {
  ask_to_end(false);
  EXPECT_EQ(node_heard, words{"1 proposed, that a session may expire"});
  EXPECT_EQ(outcomes(), words{});
  apply({.session = session, .is_expiring = true});
  EXPECT_EQ(outcomes(), words{"OK"});
  EXPECT_EQ(heard(), words{"gone"});
}

TEST_F(closing_test, a_session_that_has_ended_meanwhile_is_not_found) {
  ask_to_end(false);
  apply({.session = session, .has_expired = true});
  EXPECT_EQ(outcomes(), words{"NOT_FOUND"});
}

TEST_F(closing_test, a_change_of_leader_ends_the_wait) {
  ask_to_end(false);
  tell(leadership{term_t{2}, id_of("n2")});
  EXPECT_EQ(outcomes(), words{"UNAVAILABLE"});
  ask_to_end(false);
  EXPECT_EQ(outcomes(), words{"UNAVAILABLE"});
}

TEST_F(closing_test, only_a_closed_session_is_released_without_being_attached) {
  ask_to_end(true);
  EXPECT_EQ(outcomes(), words{"NOT_FOUND"});
  EXPECT_EQ(node_heard, words{});
  ask_to_end(false);
  apply({.session = session, .is_expiring = true});
  ask_to_end(true);
  EXPECT_EQ(outcomes(), (words{"OK", "OK"}));
  EXPECT_EQ(node_heard.back(), "1 proposed");
}

TEST(session_faces, only_its_own_principal_may_release_a_closed_session) {
  constexpr session_id known{1};
  constexpr session_id unknown{2};
  session_faces faces;
  faces.note(known, std::make_shared<const client_face>(client_face{"a\nb", "alice", "h:1"}));
  EXPECT_FALSE(faces.is_closed_for(known, "alice"));
  faces.mark_closed(known);
  faces.mark_closed(unknown);
  EXPECT_TRUE(faces.is_closed_for(known, "alice"));
  EXPECT_FALSE(faces.is_closed_for(known, "bob"));
  EXPECT_FALSE(faces.is_closed_for(unknown, ""));
  EXPECT_EQ(faces.describe(known), "session 1 of 'a\\x0ab' (alice) at h:1");
  faces.remove(known);
  EXPECT_EQ(faces.describe(known), "session 1");
}

TEST(expiry_counter, counts_all_and_names_twenty_in_ten_seconds) {
  expiry_counter expiries;
  int named = 0;
  for (std::uint64_t now_ms = 0; now_ms < 20'000; now_ms += 10)
    named += expiries.add(now_ms) ? 1 : 0;
  EXPECT_EQ(named, 40);
  EXPECT_EQ(expiries.total(), 2'000U);
}

}  // namespace
}  // namespace atomix::actors
