// SPDX-License-Identifier: Apache-2.0
// The classes that hold what a node knows of the members, each alone.
#include "actors/rules/members/membership.hpp"

#include "actors/rules/space_rules.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "tests/actors/broken_check.hpp"

namespace atomix::actors::membership_test {
namespace {

membership_setup first_member() {
  membership_setup own;
  own.self = node_id{1};
  own.name = "n1";
  own.former_addresses = {"b:1", "c:1"};
  return own;
}

TEST(connected_members, knows_a_peer_only_while_it_is_connected) {
  connected_members peers{first_member()};
  peer_hello g;
  g.id = node_id{2};
  g.name = "n2";
  g.address = "b:1";
  g.is_stopping = true;
  EXPECT_EQ(check_broken_by([&] { peers.reached_by(g.id); }), "a caller has greeted");
  peers.greeted(g);
  peers.reached_by(g.id);
  EXPECT_EQ(peers.callers(), std::set{g.id});
  EXPECT_EQ(peers.own().former_addresses, std::set<std::string>{"c:1"});
  peers.left(g.id);
  EXPECT_TRUE(peers.callers().empty() && peers.names().empty());
  EXPECT_TRUE(peers.is_stopping(g.id)) << "until it greets again";
  g.is_stopping = false;
  peers.greeted(g);
  EXPECT_FALSE(peers.is_stopping(g.id));
}

TEST(reserve_state, notes_once_that_it_is_a_reserve) {
  raft::options options;
  options.self = node_id{1};
  const raft::core core{options, {}};
  raft::configuration c;
  c.spares[options.self] = member_kind::reserve;
  reserve_state reserve{index_t{}};
  EXPECT_FALSE(reserve.update_note(core));
  EXPECT_TRUE(reserve.hear_configuration(index_t{5}, c));
  EXPECT_FALSE(reserve.hear_configuration(index_t{4}, {}));
  EXPECT_EQ(reserve.newest(core), c);
  EXPECT_EQ(reserve.update_note(core), std::set<std::string>{"5"});
  EXPECT_FALSE(reserve.update_note(core));
}

TEST(wanted_settings, a_wish_ends_when_it_is_met_or_cannot_be) {
  wanted_settings wanted;
  wanted.want({"all have it", "one lacks it"});
  wanted.want_quota(7);
  const pending_features pending{{"all have it", {}}, {"one lacks it", {"n3"}}, {"unasked", {}}};
  raft::configuration c;
  EXPECT_NE(check_broken_by([&] { wanted.apply(pending, c); }), "");
  c.cluster = "uuid";
  wanted.apply(pending, c);
  EXPECT_EQ(c.features, std::set<std::string>{"all have it"});
  EXPECT_EQ(quota_of(c), 7U);
  wanted.review(c, {{"one lacks it", {"n3"}}});
  EXPECT_TRUE(wanted.is_empty());
}

TEST(leaving_members, the_first_request_counts) {
  leaving_members removals;
  removals.add("n2", log_time{5});
  removals.add("n2", log_time{9});
  EXPECT_EQ(removals.asked_at("n2"), log_time{5});
  removals.keep("n2");
  EXPECT_NE(check_broken_by([&] { (void)removals.asked_at("n2"); }), "");
}

TEST(waiting_newcomers, a_new_connection_waits_anew_and_a_removed_reserve_stays_out) {
  waiting_newcomers newcomers;
  const node_id id{2};
  EXPECT_EQ(newcomers.asks(id, log_time{5}), log_time{5});
  EXPECT_EQ(newcomers.asks(id, log_time{9}), log_time{5});
  newcomers.on_reserve_removed(id);
  newcomers.left(id);
  EXPECT_EQ(newcomers.asks(id, log_time{12}), log_time{12});
  EXPECT_TRUE(newcomers.was_removed(id));
}

}  // namespace
}  // namespace atomix::actors::membership_test
