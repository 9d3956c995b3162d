// SPDX-License-Identifier: Apache-2.0
// Servers that are started beside a cluster, and must not become its members. The logs and the
// status must say why.
#include "actors/rules/peer_hello.hpp"
#include "sim/disk/whole_files.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "net/wire.pb.h"

#include "raft/storage/segment.hpp"

#include <set>
#include <string>

namespace atomix::sim {
namespace {

class join_drill {
 public:
  explicit join_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void replace_unknown_member() const {
    actors::replica_setup setup = newcomer("t3");
    setup.replaces = "t9";
    expect_refusal(setup, "there is no member 't9' to replace");
    cluster_.expect_problem(with(setup), "not_a_member t3", "It says: t3 ");
  }

  void take_a_used_name() const {
    actors::replica_setup setup = newcomer("t1");
    setup.replaces = "t2";
    expect_refusal(setup, "there is a member 't1' already");
    cluster_.expect_problem(
        with(setup), "duplicate t1", setup.listen.to_string() + " has the same");
  }

  void forget_to_join() const {
    actors::replica_setup setup = cluster_.setup_for("t3");
    for (const actors::member& m : cluster_.leader().setup().members)
      setup.members.push_back(m);
    expect_refusal(setup, "start it with --join");
  }

  /// Without a list of members it dials the original cluster.
  void start_a_copy() const {
    actors::replica_setup setup = cluster_.setup_for(cluster_.member(1).setup().name);
    setup.members.clear();
    setup.address = setup.listen.to_string();
    extra_server& copy = cluster_.start(setup, cluster_.member(1).media().copy_of_media());
    cluster_.expect_soon("a copy stops", [&copy] { return !copy.is_running(); });
    if (copy.is_running()) return;
    const auto refused = absl::StatusCode::kFailedPrecondition;
    cluster_.expect_error("the copy", copy.failure(), refused, "is a copy");
    cluster_.expect_error("its next start", copy.start(), refused, "is a copy");
    cluster_.expect_healthy();
  }

  void join_two_clusters() const {
    const extra_server& other = cluster_.start(cluster_.setup_for("x1"));
    cluster_.context().wait(1 * second);
    cluster_.expect_problem(with(other.setup()), "several_clusters ", "2 separate clusters");
    actors::replica_setup setup = newcomer("t3");
    setup.join.push_back(other.setup().listen);
    cluster_.start(setup);
    cluster_.context().wait(2 * second);
    cluster_.expect(
        "a server votes in one cluster at most",
        !voters_of(cluster_.leader()).contains("t3") || !voters_of(other).contains("t3"));
  }

  /// Both have the same UUID, and both lead.
  void copy_a_cluster_of_one() const {
    extra_server& original = cluster_.start(cluster_.setup_for("x1"));
    cluster_.context().wait(1 * second);
    const extra_server& copy =
        cluster_.start(cluster_.setup_for("x1"), original.media().copy_of_media());
    cluster_.context().wait(1 * second);
    cluster_.expect_problem(
        {original.setup().listen, copy.setup().listen}, "several_clusters ", "2 separate clusters");
  }

  /// Over slow links it is removed before it knows that it was taken in.
  void remove_a_newcomer() const {
    const auto connection = cluster_.dial();
    cluster_.set_delay(80 * millisecond);
    const extra_server& server = cluster_.start(newcomer("t3"));
    const extra_server& leader = cluster_.leader();
    cluster_.expect_soon("a newcomer is taken in", [&] {
      return leader.is_running() && leader.view().members.size() == 3;
    });
    wire::Request request;
    request.mutable_remove_member()->set_name("t3");
    // It is refused until the follower has acknowledged the last change.
    cluster_.context().wait(100 * millisecond);
    std::string error = "no answer";
    for (int tries = 0; tries < 2 && !error.empty(); ++tries) {
      const auto answer = cluster_.ask(*connection, request);
      if (answer.ok()) error = answer->member_removed().error();
    }
    cluster_.expect_text("the error of a removal", error, "");
    cluster_.expect_soon("a removed server stops", [&server] { return !server.is_running(); });
    cluster_.expect_error("it", server.failure(), absl::StatusCode::kFailedPrecondition, "removed");
    cluster_.expect("a removed server is no member", cluster_.status().members.size() == 2);
  }

  /// The first replacement of a member ends before it has caught up, and is replaced itself.
  void replace_a_replacement() const {
    const extra_server& leader = cluster_.leader();
    cluster_.member(1).end(ending::killed);
    actors::replica_setup setup = newcomer("n1");
    setup.replaces = cluster_.member(1).setup().name;
    extra_server& first = cluster_.start(setup);
    first.manner().sync_takes = 5 * second;
    cluster_.expect_soon("a replacement is taken in", [&] {
      return leader.is_running() && leader.view().members.size() == 4;
    });
    first.end(ending::killed);
    setup = newcomer("n2");
    setup.replaces = "n1";
    cluster_.start(setup);
    const std::set<std::string> wanted{leader.setup().name, cluster_.member(2).setup().name, "n2"};
    cluster_.expect_soon("the second replacement takes the place of the member", [&] {
      return voters_of(leader) == wanted && leader.view().members.size() == 3;
    });
  }

  /// In older programs a replacement votes at once, so the others must be a majority without it.
  void replace_while_another_is_down() const {
    cluster_.member(2).end(ending::killed);
    cluster_.context().wait(1 * second);
    cluster_.member(1).end(ending::killed);  // the leader goes on for an election timeout
    actors::replica_setup setup = newcomer("n1");
    setup.replaces = cluster_.member(1).setup().name;
    cluster_.start(setup);
    cluster_.expect_logged(cluster_.leader(), "are running to take in n1");
    cluster_.expect("a refused server is no member", cluster_.status().members.size() == 3);
  }

  /// The leader reads its log for the newcomer, and must not send what it finds.
  void damage_the_log() const {
    extra_server& leader = cluster_.leader();
    const auto log = recover_copy(leader.media(), nullptr);
    if (!log.ok()) return cluster_.expect_ok("reading the log", log.status());
    const raft::entry_location first = log->index.at(index_t{1});
    leader.media().overwrite(data_path(raft::segment_name(first.sequence)), first.offset, "damage");
    cluster_.start(newcomer("t3"));
    cluster_.expect_soon("a damaged log stops its server", [&] { return !leader.is_running(); });
    cluster_.expect_error("the leader", leader.failure(), absl::StatusCode::kDataLoss, "");
  }

 private:
  [[nodiscard]] actors::replica_setup newcomer(const std::string& name) const {
    actors::replica_setup setup = cluster_.setup_for(name);
    setup.join = cluster_.addresses();
    return setup;
  }
  [[nodiscard]] std::vector<net::address> with(const actors::replica_setup& setup) const {
    std::vector<net::address> all = cluster_.addresses();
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
  void expect_refusal(const actors::replica_setup& setup, const char* words) const {
    cluster_.start(setup);
    cluster_.expect_logged(cluster_.leader(), words);
    cluster_.context().wait(100 * millisecond);
    cluster_.expect("a refused server is no member", cluster_.status().members.size() == 2);
  }

  drill_cluster& cluster_;
};

}  // namespace

void run_join_drill(operator_context& context, prng chance) {
  const auto without_cache = [](actors::replica_setup& setup) {
    setup.timing.cache_bytes_max = 1;
  };
  drill_cluster cluster{context};
  const join_drill drill{cluster};
  if (chance.chance(1, 8)) {
    if (cluster.found(3)) drill.replace_a_replacement();
    return;
  }
  if (chance.chance(1, 8)) {
    const auto with_old_program = [](actors::replica_setup& setup) {
      setup.withheld = {actors::feature_successors};
    };
    if (cluster.found(3, with_old_program)) drill.replace_while_another_is_down();
    return;
  }
  if (!cluster.found(2, without_cache)) return;
  switch (chance.below(8)) {
    case 0:
      return drill.replace_unknown_member();
    case 1:
      return drill.take_a_used_name();
    case 2:
      return drill.forget_to_join();
    case 3:
      return drill.start_a_copy();
    case 4:
      return drill.copy_a_cluster_of_one();
    case 5:
      return drill.remove_a_newcomer();
    case 6:
      return drill.damage_the_log();
    default:
      return drill.join_two_clusters();
  }
}

}  // namespace atomix::sim
