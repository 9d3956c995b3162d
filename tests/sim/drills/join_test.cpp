// SPDX-License-Identifier: Apache-2.0
// Servers that are started beside a cluster, and must not become its members. The logs and the
// status must say why.
#include "actors/rules/peer_hello.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "net/wire.pb.h"

#include "raft/storage/log/segment.hpp"

#include <set>
#include <string>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::join_test {
namespace {

class join_drill : public drill {
 protected:
  static void without_cache(actors::replica_setup& setup) { setup.timing.cache_bytes_max = 1; }

  [[nodiscard]] actors::replica_setup newcomer(const std::string& name) const {
    actors::replica_setup setup = setup_for(name);
    setup.join = addresses();
    return setup;
  }
  [[nodiscard]] std::vector<net::address> with(const actors::replica_setup& setup) const {
    std::vector<net::address> all = addresses();
    all.push_back(setup.listen);
    return all;
  }
  [[nodiscard]] static std::set<std::string> voters_of(const extra_server& server) {
    std::set<std::string> names;
    if (!server.is_running()) return names;
    for (const actors::known_member& m : server.view().members)
      if (m.votes) names.insert(m.name);
    return names;
  }
  void expect_refusal(const actors::replica_setup& setup, const char* words) {
    start(setup);
    EXPECT_TRUE(logs(leader(), words));
    context().wait(100 * millisecond);
    EXPECT_EQ(status().members.size(), 2) << "a refused server is no member";
  }
};

TEST_P(join_drill, the_replacement_of_an_unknown_member_is_refused) {
  ASSERT_TRUE(found(2, without_cache));
  actors::replica_setup setup = newcomer("t3");
  setup.replaces = "t9";
  expect_refusal(setup, "there is no member 't9' to replace");
  EXPECT_TRUE(has_problem(with(setup), "not_a_member t3", "It says: t3 "));
}

TEST_P(join_drill, a_used_name_is_refused) {
  ASSERT_TRUE(found(2, without_cache));
  actors::replica_setup setup = newcomer("t1");
  setup.replaces = "t2";
  expect_refusal(setup, "there is a member 't1' already");
  EXPECT_TRUE(has_problem(with(setup), "duplicate t1", setup.listen.to_string() + " has the same"));
}

TEST_P(join_drill, a_server_without_join_is_refused) {
  ASSERT_TRUE(found(2, without_cache));
  actors::replica_setup setup = setup_for("t3");
  for (const actors::member& m : leader().setup().members)
    setup.members.push_back(m);
  expect_refusal(setup, "start it with --join");
}

// Without a list of members it dials the original cluster.
TEST_P(join_drill, a_server_with_a_copied_disk_stops) {
  ASSERT_TRUE(found(2, without_cache));
  actors::replica_setup setup = setup_for(member(1).setup().name);
  setup.members.clear();
  setup.address = setup.listen.to_string();
  extra_server& copy = start(setup, member(1).media().copy_of_media());
  ASSERT_TRUE(wait_until([&copy] { return !copy.is_running(); })) << "a copy stops";
  const auto refused = kFailedPrecondition;
  EXPECT_TRUE(is_error(copy.failure(), refused, "is a copy"));
  EXPECT_TRUE(is_error(copy.start(), refused, "is a copy")) << "its next start";
  EXPECT_TRUE(is_healthy());
}

TEST_P(join_drill, a_server_votes_in_one_cluster_at_most) {
  ASSERT_TRUE(found(2, without_cache));
  const extra_server& other = start(setup_for("x1"));
  context().wait(1 * second);
  EXPECT_TRUE(has_problem(with(other.setup()), "several_clusters ", "2 separate clusters"));
  actors::replica_setup setup = newcomer("t3");
  setup.join.push_back(other.setup().listen);
  start(setup);
  context().wait(2 * second);
  EXPECT_TRUE(!voters_of(leader()).contains("t3") || !voters_of(other).contains("t3"))
      << "a server votes in one cluster at most";
}

// Both have the same UUID, and both lead.
TEST_P(join_drill, status_notices_the_copy_of_a_cluster_of_one) {
  ASSERT_TRUE(found(2, without_cache));
  extra_server& original = start(setup_for("x1"));
  context().wait(1 * second);
  const extra_server& copy = start(setup_for("x1"), original.media().copy_of_media());
  context().wait(1 * second);
  EXPECT_TRUE(has_problem(
      {original.setup().listen, copy.setup().listen}, "several_clusters ", "2 separate clusters"));
}

// Over slow links it is removed before it knows that it was taken in.
TEST_P(join_drill, a_removed_newcomer_stops) {
  ASSERT_TRUE(found(2, without_cache));
  const auto connection = dial();
  set_delay(80 * millisecond);
  const extra_server& server = start(newcomer("t3"));
  const extra_server& leader = this->leader();
  ASSERT_TRUE(wait_until([&] { return leader.is_running() && leader.view().members.size() == 3; }))
      << "a newcomer is taken in";
  wire::Request request;
  request.mutable_remove_member()->set_name("t3");
  // It is refused until the follower has acknowledged the last change.
  context().wait(100 * millisecond);
  std::string error = "no answer";
  for (int tries = 0; tries < 2 && !error.empty(); ++tries) {
    const auto answer = ask(*connection, request);
    if (answer.ok()) error = answer->member_removed().error();
  }
  EXPECT_EQ(error, "") << "the error of a removal";
  ASSERT_TRUE(wait_until([&server] { return !server.is_running(); })) << "a removed server stops";
  EXPECT_TRUE(is_error(server.failure(), kFailedPrecondition, "removed"));
  EXPECT_EQ(status().members.size(), 2) << "a removed server is no member";
}

// The leader reads its log for the newcomer, and must not send what it finds.
TEST_P(join_drill, a_leader_repairs_a_damaged_entry_that_it_reads) {
  ASSERT_TRUE(found(2, without_cache));
  extra_server& leader = this->leader();
  const auto log = recover_copy(leader.media());
  ASSERT_TRUE(is_ok(log.status()));
  const raft::entry_location first = log->index.at(index_t{1});
  leader.media().overwrite(data_path(raft::segment_name(first.sequence)), first.offset, "damage");
  const extra_server& added = start(newcomer("t3"));
  const auto is_repaired = [&] {
    return leader.is_running() && leader.view().members.size() == 3
           && !leader.media()
                   .open(data_path(raft::segment_name(first.sequence)), raft::open_mode::existing)
                   .ok();
  };
  ASSERT_TRUE(wait_until(is_repaired)) << "the damaged segment is replaced by a snapshot";
  EXPECT_TRUE(wait_until([&] { return added.view().applied == leader.view().applied; }));
}

// The first replacement of a member ends before it has caught up, and is replaced itself.
TEST_P(join_drill, a_replacement_can_be_replaced_before_it_votes) {
  ASSERT_TRUE(found(3));
  const extra_server& leader = this->leader();
  member(1).end(ending::killed);
  actors::replica_setup setup = newcomer("n1");
  setup.replaces = member(1).setup().name;
  extra_server& first = start(setup);
  first.manner().sync_takes = 5 * second;
  ASSERT_TRUE(wait_until([&] { return leader.is_running() && leader.view().members.size() == 4; }))
      << "a replacement is taken in";
  first.end(ending::killed);
  setup = newcomer("n2");
  setup.replaces = "n1";
  start(setup);
  const std::set<std::string> wanted{leader.setup().name, member(2).setup().name, "n2"};
  ASSERT_TRUE(wait_until([&] {
    return voters_of(leader) == wanted && leader.view().members.size() == 3;
  })) << "the second replacement takes the place of the member";
}

// As after a start from an old data directory: the feature is off, and the log does not say that
// the absent member has it.
TEST_P(join_drill, a_replacement_learns_first_although_the_features_of_a_member_are_unknown) {
  const auto without_feature = [](actors::replica_setup& setup) {
    setup.withheld = {actors::feature_successors};
  };
  ASSERT_TRUE(found(3, without_feature));
  context().wait(1 * second);
  for (std::size_t i = 0; i < size(); ++i)
    member(i).end(ending::killed);
  for (extra_server* const server : {&member(0), &member(1)}) {
    server->install(resources::builtin_machines(), {});
    ASSERT_TRUE(server->start_or_report());
  }
  actors::replica_setup setup = newcomer("n1");
  setup.replaces = member(2).setup().name;
  start(setup).manner().sync_takes = 5 * second;
  const extra_server& first = member(0);
  ASSERT_TRUE(wait_until([&] { return first.is_running() && first.view().members.size() == 4; }))
      << "a replacement is taken in beside the member";
  EXPECT_FALSE(voters_of(first).contains("n1"));
}

INSTANTIATE_TEST_SUITE_P(seeds, join_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::join_test
