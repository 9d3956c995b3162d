// SPDX-License-Identifier: Apache-2.0
#include "actors/session/link/leader_search.hpp"

#include <gtest/gtest.h>

namespace atomix::actors::leader_search_test {
namespace {

struct two_servers : testing::Test {
  const net::address a{"a", 1};
  const net::address b{"b", 1};
  prng random{1};
  leader_search search{{a, b}, random};

  two_servers() {
    wire::ServerHello hello;
    hello.add_members()->set_address("b:1");
    hello.mutable_members(0)->set_id(2);
    search.learn_members(hello, node_id{1}, a);
  }
  leader_search::news report(std::uint64_t term, std::uint64_t leader) {
    wire::Leadership reported;
    reported.set_term(term);
    reported.set_leader(leader);
    return search.learn_leader(reported);
  }
};

TEST_F(two_servers, only_terms_that_had_a_leader_are_remembered) {
  report(9, 0);
  EXPECT_EQ(report(2, 2), leader_search::news::changed);
  EXPECT_EQ(report(1, 1), leader_search::news::outdated);
  EXPECT_EQ(search.next_server(0), b);
  EXPECT_EQ(search.next_server(0), b);
}

TEST_F(two_servers, a_silent_leader_is_avoided_for_a_second_or_until_it_leads_a_later_term) {
  report(2, 2);
  search.suspect(b, 0);
  EXPECT_EQ(search.next_server(999), a);
  EXPECT_EQ(search.next_server(999), a);
  EXPECT_NE(search.leader_address(1000), nullptr);
  report(3, 2);
  EXPECT_NE(search.leader_address(0), nullptr);
}

TEST_F(two_servers, only_a_given_address_may_lead_to_another_cluster) {
  const net::address learnt{"c", 1};
  const auto hello_of = [](std::uint64_t id, const std::string& uuid) {
    wire::ServerHello hello;
    hello.set_id(id);
    hello.set_cluster_uuid(uuid);
    return hello;
  };
  search.learn_members(hello_of(1, "ours"), node_id{1}, a);
  search.on_session_confirmed();
  search.on_session_expired();
  EXPECT_TRUE(search.may_use(hello_of(9, "ours"), learnt));
  EXPECT_FALSE(search.may_use(hello_of(2, "theirs"), learnt));
  EXPECT_TRUE(search.may_use(hello_of(2, ""), learnt)) << "a member that knows no UUID yet";
  EXPECT_FALSE(search.may_use(hello_of(9, ""), learnt));
  EXPECT_TRUE(search.may_use(hello_of(9, "restored"), b));
}

TEST_F(two_servers, pauses_begin_after_a_round_of_failures) {
  EXPECT_EQ(search.on_failure(a), 0U);
  EXPECT_EQ(search.on_failure(b), 0U);
  EXPECT_GE(search.on_failure(a), 10U);
  search.on_session_confirmed();
  EXPECT_EQ(search.on_failure(b), 0U);
}

TEST_F(two_servers, the_search_ends_only_when_both_refuse) {
  EXPECT_FALSE(search.on_refusal(a));
  EXPECT_FALSE(search.on_refusal(a));
  EXPECT_TRUE(search.on_refusal(b));
}

}  // namespace
}  // namespace atomix::actors::leader_search_test
