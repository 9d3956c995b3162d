// SPDX-License-Identifier: Apache-2.0
// The links and the callers of a member, without an actor.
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
  EXPECT_TRUE(links.on_opened(network.last, {}).link.empty());
  EXPECT_EQ(links.connection_to(node_id{2}), network.dialled["given:1"].at(0));
  const link_effects wait = links.on_answer(network.last, node_id{3}, {});
  const link_effects down = links.on_timer(wait.link, wait.due);
  EXPECT_EQ(down.lost, node_id{2});
  EXPECT_TRUE(links.on_timer(down.link, down.due).link.empty());
  EXPECT_EQ(network.dialled["recorded:1"].size(), 1U);
}

TEST(peer_callers_test, a_caller_is_a_copy_once_the_original_has_answered_three_times) {
  const net::connection_id first{1};
  peer_hello original;
  original.address = "n2:1";
  peer_hello copy;
  copy.address = "copy:1";
  roster roster;
  peer_callers callers;
  callers.accept(first, {original});
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(callers.resolve(copy, roster).ask, first);
    callers.accept(first, {original});
  }
  EXPECT_EQ(callers.resolve(copy, roster).refuse, refusal_kind::copy);
  roster.members = {{copy.id, "n2", copy.address}};
  EXPECT_EQ(callers.resolve(copy, roster).evict, first) << "the recorded address wins";
}

}  // namespace

}  // namespace atomix::actors
