// SPDX-License-Identifier: Apache-2.0
// A rolling upgrade of three members, step by step: what is refused at each step, what turns a
// feature on, and what status and the log say.
#include "actors/rules/features.hpp"
#include "actors/state/replica_state.hpp"
#include "actors/surviving_directory.hpp"
#include "sim/service/cluster/score_machines.hpp"

#include "resources/counter/counter.pb.h"
#include "resources/session.pb.h"

#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::upgrade_test {
namespace {

class upgrade_drill : public drill {
 protected:
  upgrade_drill() : drill(3, make_older) {}

  static void make_older(actors::replica_setup& setup) {
    setup.registry = with_first_score(resources::builtin_machines());
    setup.withheld = {actors::feature_snapshots};
  }

  void upgrade(extra_server& server) const {
    server.end(ending::killed);
    server.install(with_last_score(resources::builtin_machines()), {});
    server.start_or_report();
    context().wait(2 * second);
  }

  /// The leader still runs the older program.
  void be_refused() {
    ASSERT_TRUE(await_leader());
    const std::string words = leader().setup().name + " must first run a program that has";
    const auto refused = kInvalidArgument;
    EXPECT_TRUE(is_error(call_score(score_call::set, 1).status(), refused, words))
        << "a new command";
    EXPECT_TRUE(is_error(call_score(score_call::count, 0).status(), refused, words))
        << "a new query";
    EXPECT_TRUE(contains(ask_for_snapshot().error(), words));
    EXPECT_TRUE(contains(ask_to_finish(*dial()).error(), words)) << "the end of the upgrade";
    EXPECT_TRUE(contains(sentences(), "in progress: " + leader().setup().name))
        << "the note of status";
  }

  /// Only a leader turns features on.
  void ask_a_follower() const {
    EXPECT_TRUE(logs(leader(), "To turn them on, use: atomix upgrade finish"));
    EXPECT_TRUE(contains(sentences(), "use: atomix upgrade finish")) << "the note of status";
    actors::member_connection follower{*context().actor_world().network, member(1).setup().listen};
    log::Query count;
    count.set_resource("score");
    count.set_type(score_type);
    count.set_operation(score_operation(score_call::count));
    wire::Request request;
    request.mutable_query()->set_consistency(wire::LOCAL);
    request.mutable_query()->set_query(count.SerializeAsString());
    const auto is_answered = std::make_shared<bool>(false);
    const auto question = actors::ask_member(
        *context().actor_world().network,
        member(1).setup().listen,
        request,
        [is_answered](const auto& answer) { *is_answered = answer.ok(); });
    EXPECT_TRUE(contains(ask_to_finish(follower).error(), "does not lead"))
        << "the end of the upgrade";
    request.mutable_snapshot()->set_client(1);
    EXPECT_TRUE(contains(
        ask(follower, request).value_or(wire::Response{}).snapshot().error(),
        "snapshots are not on yet"));
    context().wait(100 * millisecond);
    EXPECT_FALSE(*is_answered) << "a follower only redirects a new query";
    EXPECT_EQ(pending(), "snapshots, version 1 of simulated score, version 2 of simulated score");
  }

  /// Returns the index of a snapshot at version 1.
  [[nodiscard]] index_t turn_on_by_need() const {
    EXPECT_EQ(answer_to(score_call::count, 0), "2") << "a new query";
    EXPECT_TRUE(logs(member(1), "the cluster now uses 'version 1 of simulated score'"));
    EXPECT_EQ(pending(), "snapshots, version 2 of simulated score");
    const auto negative = call_score(score_call::add, -1).status();
    EXPECT_TRUE(is_error(negative, kOutOfRange, "")) << "a negative addition";
    const index_t snapshot{ask_for_snapshot().index()};
    EXPECT_EQ(pending(), "version 2 of simulated score");
    return snapshot;
  }

  void finish_upgrade() const {
    const wire::UpgradeFinished answer = ask_to_finish(*dial());
    EXPECT_EQ(
        answer.error() + absl::StrJoin(answer.features(), ", "), "version 2 of simulated score")
        << "the answer to the end of the upgrade";
    EXPECT_EQ(pending(), "");
    EXPECT_EQ(answer_to(score_call::get, 0), "5") << "a read after the migration";
    EXPECT_EQ(answer_to(score_call::raise, 9), "9") << "a command of version 2";
    EXPECT_TRUE(is_healthy());
  }

  void go_back_too_late(index_t snapshot) const {
    const auto refused = kFailedPrecondition;
    const auto older = with_first_score(resources::builtin_machines());
    const auto copy = leader().media().copy_of_media();
    const std::string path = absl::StrCat(data_directory, "/", raft::snapshot_name(snapshot));
    EXPECT_TRUE(
        is_error(actors::load_state(*copy, path, older).status(), refused, "needs 'version 1 of"));
    const actors::recovered_cluster as{context().new_uuid(), index_t{1'000'000}};
    EXPECT_TRUE(is_error(
        actors::recover_directory(*copy, data_directory, older, as),
        refused,
        "The log uses 'version 1 of"));
    extra_server& server = member(1);
    server.end(ending::killed);
    server.install(older, {});
    server.start_or_report();
    EXPECT_TRUE(wait_until([&server] { return !server.is_running(); })) << "an older program stops";
    EXPECT_TRUE(is_error(server.failure(), refused, "the cluster uses 'version 1 of"));
  }

  [[nodiscard]] absl::StatusOr<outcome> call_score(score_call what, std::int64_t number) const {
    return call(
        *session_, {"score", score_type}, score_operation(what, number), is_score_query(what));
  }
  /// The number in the answer, or the error.
  [[nodiscard]] std::string answer_to(score_call what, std::int64_t number) const {
    const absl::StatusOr<outcome> reply = call_score(what, number);
    if (!reply.ok()) return reply.status().ToString();
    resources::counter::proto::Current answer;
    return answer.ParseFromString(reply->result) ? absl::StrCat(answer.value()) : "unreadable";
  }
  [[nodiscard]] wire::UpgradeFinished ask_to_finish(actors::member_connection& over) const {
    wire::Request request;
    request.mutable_finish_upgrade();
    return ask(over, request).value_or(wire::Response{}).upgrade_finished();
  }
  [[nodiscard]] std::string sentences() const {
    return actors::upgrade_sentences(context().ask_all(addresses()));
  }
  /// The features that are not on.
  [[nodiscard]] std::string pending() const {
    const auto name_of = [](std::string* text, const pending_feature& f) {
      text->append(f.name);
    };
    return absl::StrJoin(status().pending_features, ", ", name_of);
  }

  const std::shared_ptr<actors::session> session_ = connect();
};

TEST_P(upgrade_drill, each_step_of_a_rolling_upgrade_refuses_or_turns_on_the_new_features) {
  EXPECT_EQ(answer_to(score_call::add, 7), "7");
  EXPECT_EQ(answer_to(score_call::add, -2), "5") << "a negative addition";
  EXPECT_TRUE(contains(ask_for_snapshot().error(), "upgrade them first"));
  EXPECT_EQ(sentences(), "") << "the note of status";
  upgrade(member(1));
  upgrade(member(2));
  be_refused();
  upgrade(leader());
  ASSERT_TRUE(await_leader());
  ask_a_follower();
  const index_t snapshot = turn_on_by_need();
  finish_upgrade();
  ASSERT_FALSE(has_failed());
  go_back_too_late(snapshot);
}

INSTANTIATE_TEST_SUITE_P(seeds, upgrade_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::upgrade_test
