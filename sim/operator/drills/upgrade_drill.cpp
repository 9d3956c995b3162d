// SPDX-License-Identifier: Apache-2.0
// A rolling upgrade of three members, step by step: what is refused at each step, what turns a
// feature on, and what status and the log say.
#include "actors/rules/replica_state.hpp"
#include "actors/surviving_directory.hpp"
#include "sim/cluster/score_machines.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/counter/counter.pb.h"
#include "resources/session.pb.h"

#include "raft/storage/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

namespace atomix::sim {
namespace {

class upgrade_drill {
 public:
  explicit upgrade_drill(drill_cluster& cluster) : cluster_(cluster) {}

  static void make_older(actors::replica_setup& setup) {
    setup.registry = with_first_score(resources::builtin_machines());
    setup.withheld = {actors::feature_snapshots};
  }

  void play() const {
    expect_answer("an addition", score_call::add, 7, 7);
    expect_answer("a negative addition", score_call::add, -2, 5);
    cluster_.expect_words("a backup", cluster_.ask_for_snapshot().error(), "upgrade them first");
    cluster_.expect_text("the note of status", sentences(), "");
    upgrade(cluster_.member(1));
    upgrade(cluster_.member(2));
    be_refused();
    upgrade(cluster_.leader());
    if (!cluster_.await_leader()) return;
    ask_a_follower();
    const index_t snapshot = turn_on_by_need();
    finish();
    if (!cluster_.context().world.halted()) go_back_too_late(snapshot);
  }

 private:
  void upgrade(extra_server& server) const {
    server.end(ending::killed);
    server.install(with_last_score(resources::builtin_machines()), {});
    server.start_or_report();
    cluster_.context().wait(2 * second);
  }

  /// The leader still runs the older program.
  void be_refused() const {
    if (!cluster_.await_leader()) return;
    const std::string words = cluster_.leader().setup().name + " must first run a program that has";
    const auto refused = absl::StatusCode::kInvalidArgument;
    cluster_.expect_error(
        "a new command", call(score_call::set, 1).status(), refused, words.c_str());
    cluster_.expect_error(
        "a new query", call(score_call::count, 0).status(), refused, words.c_str());
    cluster_.expect_words("a backup", cluster_.ask_for_snapshot().error(), words);
    cluster_.expect_words("the end of the upgrade", ask_to_finish(*cluster_.dial()).error(), words);
    cluster_.expect_words(
        "the note of status", sentences(), "in progress: " + cluster_.leader().setup().name);
  }

  /// Only a leader turns features on.
  void ask_a_follower() const {
    cluster_.expect_logged(cluster_.leader(), "To turn them on, use: atomix upgrade finish");
    cluster_.expect_words("the note of status", sentences(), "use: atomix upgrade finish");
    actors::member_connection follower{
        *cluster_.context().actor_world().network, cluster_.member(1).setup().listen};
    log::Query count;
    count.set_resource("score");
    count.set_type(score_type);
    count.set_operation(score_operation(score_call::count));
    wire::Request request;
    request.mutable_query()->set_consistency(wire::LOCAL);
    request.mutable_query()->set_query(count.SerializeAsString());
    const auto is_answered = std::make_shared<bool>(false);
    const auto question = actors::ask_member(
        *cluster_.context().actor_world().network,
        cluster_.member(1).setup().listen,
        request,
        [is_answered](const auto& answer) { *is_answered = answer.ok(); });
    cluster_.expect_words(
        "the end of the upgrade", ask_to_finish(follower).error(), "does not lead");
    request.mutable_snapshot()->set_client(1);
    cluster_.expect_words(
        "a backup",
        cluster_.ask(follower, request).value_or(wire::Response{}).snapshot().error(),
        "snapshots are not on yet");
    cluster_.context().wait(100 * millisecond);
    cluster_.expect("a follower only redirects a new query", !*is_answered);
    expect_pending("snapshots, version 1 of simulated score, version 2 of simulated score");
  }

  /// Returns the index of a snapshot at version 1.
  [[nodiscard]] index_t turn_on_by_need() const {
    expect_answer("a new query", score_call::count, 0, 2);
    cluster_.expect_logged(
        cluster_.member(1), "the cluster now uses 'version 1 of simulated score'");
    expect_pending("snapshots, version 2 of simulated score");
    const auto negative = call(score_call::add, -1).status();
    cluster_.expect_error("a negative addition", negative, absl::StatusCode::kOutOfRange, "");
    const index_t snapshot{cluster_.ask_for_snapshot().index()};
    expect_pending("version 2 of simulated score");
    return snapshot;
  }

  void finish() const {
    const wire::UpgradeFinished answer = ask_to_finish(*cluster_.dial());
    cluster_.expect_text(
        "the answer to the end of the upgrade",
        answer.error() + absl::StrJoin(answer.features(), ", "),
        "version 2 of simulated score");
    expect_pending("");
    expect_answer("a read after the migration", score_call::get, 0, 5);
    expect_answer("a command of version 2", score_call::raise, 9, 9);
    cluster_.expect_healthy();
  }

  void go_back_too_late(index_t snapshot) const {
    const auto refused = absl::StatusCode::kFailedPrecondition;
    const auto older = with_first_score(resources::builtin_machines());
    const auto copy = cluster_.leader().media().copy_of_media();
    const std::string path = absl::StrCat(data_directory, "/", raft::snapshot_name(snapshot));
    cluster_.expect_error(
        "loading", actors::load_state(*copy, path, older).status(), refused, "needs 'version 1 of");
    const actors::recovered_cluster as{cluster_.context().new_uuid(), index_t{1'000'000}};
    cluster_.expect_error(
        "a recovery",
        actors::recover_directory(*copy, data_directory, older, as),
        refused,
        "The log uses 'version 1 of");
    extra_server& server = cluster_.member(1);
    server.end(ending::killed);
    server.install(older, {});
    server.start_or_report();
    cluster_.expect_soon("an older program stops", [&server] { return !server.is_running(); });
    cluster_.expect_error("it", server.failure(), refused, "the cluster uses 'version 1 of");
  }

  [[nodiscard]] absl::StatusOr<outcome> call(score_call what, std::int64_t number) const {
    return cluster_.call(
        *session_, {"score", score_type}, score_operation(what, number), is_score_query(what));
  }
  void expect_answer(
      const char* name, score_call what, std::int64_t number, std::int64_t wanted) const {
    const absl::StatusOr<outcome> reply = call(what, number);
    cluster_.expect_ok(name, reply.status());
    resources::counter::proto::Current answer;
    if (reply.ok() && answer.ParseFromString(reply->result))
      cluster_.expect_text(name, absl::StrCat(answer.value()), absl::StrCat(wanted));
  }
  [[nodiscard]] wire::UpgradeFinished ask_to_finish(actors::member_connection& over) const {
    wire::Request request;
    request.mutable_finish_upgrade();
    return cluster_.ask(over, request).value_or(wire::Response{}).upgrade_finished();
  }
  [[nodiscard]] std::string sentences() const {
    return actors::upgrade_sentences(cluster_.context().ask_all(cluster_.addresses()));
  }
  void expect_pending(const char* names) const {
    const auto name_of = [](std::string* text, const pending_feature& f) {
      text->append(f.name);
    };
    cluster_.expect_text(
        "the list of features that are not on",
        absl::StrJoin(cluster_.status().pending_features, ", ", name_of),
        names);
  }

  drill_cluster& cluster_;
  const std::shared_ptr<actors::session> session_ = cluster_.connect();
};

}  // namespace

void run_upgrade_drill(operator_context& context, prng /*chance*/) {
  run_migration_drill(context);
  drill_cluster cluster{context};
  if (cluster.found(3, upgrade_drill::make_older)) upgrade_drill{cluster}.play();
}

}  // namespace atomix::sim
