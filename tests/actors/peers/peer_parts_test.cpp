// SPDX-License-Identifier: Apache-2.0
// The links and the callers of a member, without an actor.
#include "actors/peers/hello_check.hpp"
#include "actors/peers/peer_links.hpp"

#include "tests/actors/recording_network.hpp"

namespace atomix::actors {
namespace {

TEST(peer_links_test, the_next_address_is_tried_if_another_node_answers) {
  recording_network network;
  world world;
  world.network = &network;
  replica_setup setup;
  setup.members = {{"n2", {"given", 1}}};
  roster roster;
  roster.members = {{node_id{2}, "n2", "recorded:1"}};
  const peer_callers callers;
  peer_links links{world, setup, roster, callers};
  links.start(std::make_unique<forwarding_handler<caf::actor>>(caf::actor{}));
  links.update();
  EXPECT_TRUE(links.on_opened(network.last, {}).lost.is_none());
  EXPECT_EQ(links.connection_to(node_id{2}), network.dialled["given:1"].at(0));
  const link_effects wait = links.on_answer(network.last, node_id{3}, {});
  const link_effects down = links.on_timer(wait.link, wait.due);
  EXPECT_EQ(down.lost, node_id{2});
  EXPECT_TRUE(links.on_timer(down.link, down.due).link.empty());
  EXPECT_EQ(network.dialled["recorded:1"].size(), 1U);
}

/// Member 1 has dialled member 2, which has one address, and the connection has opened.
struct dialled_link : testing::Test {
  recording_network network;
  world outside;
  replica_setup setup;
  actors::roster roster;
  peer_callers callers;
  peer_links links{outside, setup, roster, callers};
  link_effects next;

  dialled_link() {
    outside.network = &network;
    roster.mine.id = node_id{1};
    roster.members = {{node_id{2}, "n2", "n2:1"}};
    links.start(std::make_unique<forwarding_handler<caf::actor>>(caf::actor{}));
    links.update();
    next = links.on_opened(network.last, {});
  }
  void answer(std::uint64_t id) {
    const link_effects out = links.on_answer(network.last, node_id{id}, {});
    if (!out.link.empty()) next = out;
  }
  void let_member_call() {
    peer_caller caller;
    caller.hello.id = node_id{2};
    callers.accept(net::connection_id{100}, caller);
  }
  std::size_t dials_after_two_timers() {
    for (int i = 0; i < 2; ++i)
      next = links.on_timer(next.link, next.due);
    return network.dialled["n2:1"].size();
  }
};

TEST_F(dialled_link, stays_if_the_member_answers) {
  answer(2);
  EXPECT_EQ(dials_after_two_timers(), 1U);
}

TEST_F(dialled_link, is_dialled_again_if_it_leads_to_the_dialler) {
  answer(1);
  EXPECT_EQ(dials_after_two_timers(), 2U);
}

TEST_F(dialled_link, is_dialled_again_without_an_answer) {
  EXPECT_EQ(dials_after_two_timers(), 2U);
}

TEST_F(dialled_link, is_dialled_again_without_an_answer_although_the_member_has_called) {
  let_member_call();
  EXPECT_EQ(dials_after_two_timers(), 2U);
}

TEST_F(dialled_link, stays_with_another_node_only_until_the_member_calls_from_elsewhere) {
  answer(3);
  EXPECT_EQ(dials_after_two_timers(), 1U);
  let_member_call();
  EXPECT_EQ(dials_after_two_timers(), 2U);
}

TEST(peer_callers_test, a_caller_is_a_copy_once_the_original_has_answered_three_times) {
  const net::connection_id replaced{1};  // it stays open for a while, but gets no answers
  const net::connection_id first{2};
  peer_hello original;
  original.address = "n2:1";
  peer_hello copy;
  copy.address = "copy:1";
  roster roster;
  peer_callers callers;
  callers.accept(replaced, {original});
  callers.accept(first, {original});
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(callers.resolve(copy, roster).ask, first);
    callers.accept(first, {original});
  }
  EXPECT_EQ(callers.resolve(copy, roster).refuse, refusal_kind::copy);
  roster.members = {{copy.id, "n2", copy.address}};
  EXPECT_EQ(callers.resolve(copy, roster).evict, first) << "the recorded address wins";
}

TEST(hello_check_test, no_id_of_a_server_counts_as_removed_while_it_has_two) {
  roster roster;
  roster.mine.cluster = "ours";
  roster.settled = index_t{9};
  roster.members = {{node_id{2}, "n2", "n2:1"}, {node_id{3}, "n2", "n2:1", false}};
  peer_hello caller;
  caller.id = node_id{4};
  caller.name = "n2";
  caller.cluster = "ours";
  caller.address = "n2:1";
  EXPECT_FALSE(was_removed(roster, caller));
  roster.members.pop_back();
  EXPECT_TRUE(was_removed(roster, caller));
}

}  // namespace

}  // namespace atomix::actors
