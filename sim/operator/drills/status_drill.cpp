// SPDX-License-Identifier: Apache-2.0
// Something is wrong with one of three members. Status must name it and the cause, and count it
// no more.
#include "actors/base/status_reply.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/counter/counter.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <chrono>

namespace atomix::sim {
namespace {

/// Judges the answers of a healthy cluster with one figure changed: for states that no fault of the
/// simulator holds for long enough, and for answers of older programs.
class changed_answers {
 public:
  explicit changed_answers(const drill_cluster& cluster) : cluster_(cluster) {}

  void play() {
    for (int tries = 0; tries < 10 && !actors::judge_health(real_).is_good(); ++tries)
      ask_all();
    expect("real answers", real_, "survives 1");
    if (cluster_.context().world.halted()) return;
    change_a_follower();
    change_the_leader();
  }

 private:
  [[nodiscard]] std::string key_of(std::size_t member) const {
    return cluster_.member(member).setup().listen.to_string();
  }

  void ask_all() {
    wire::Request request;
    request.mutable_status();
    for (const net::address& at : cluster_.addresses()) {
      actors::member_connection connection{*cluster_.context().actor_world().network, at};
      const wire::Response answer = cluster_.ask(connection, request).value_or(wire::Response{});
      real_[at.to_string()] = actors::read_status(answer.status());
    }
  }

  void change_a_follower() const {
    const std::string& name = cluster_.member(1).setup().name;
    actors::member_answers given = real_;
    given["alias:1"] = given.at(key_of(1));
    expect("a member with two addresses", given, "survives 1");
    given = real_;
    member_status& follower = *given.at(key_of(1));
    --follower.applied;
    expect("a state that stays behind", given, "survives 0, problem not_applying " + name);
    expect_sentence(given, absl::StrCat("entry ", follower.applied, " of ", follower.commit, "."));
    actors::member_answers earlier = real_;
    earlier.erase(key_of(1));
    cluster_.expect_text(
        "the verdict after one answer of that member",
        verdict(given, earlier),
        "survives 0, doubt not_applying " + name);
    follower.snapshot_in_progress = true;
    expect("a member that takes a snapshot", given, "survives 0, note catching_up " + name);
    follower = *real_.at(key_of(1));
    follower.leader_id = 0;
    expect("a member without a leader", given, "survives 0, problem cut_off " + name);
  }

  void change_the_leader() const {
    actors::member_answers given = real_;
    member_status& leader = *given.at(key_of(0));
    for (member_status::peer& entry : leader.members)
      if (entry.id == leader.id) entry.match = 0;
    expect("a leader that does not report its own log", given, "survives 1");
    leader.members_change = true;
    expect("a change of members", given, "survives 0, note members_change ");
    leader.members_change = false;
    const std::string& name = cluster_.member(1).setup().name;
    for (member_status::peer& entry : leader.members)
      if (entry.name == name) entry.address.clear();
    given.erase(key_of(1));
    expect("a member without an address", given, "survives 0, problem silent " + name);
    expect_sentence(given, "its address is not known");
  }

  [[nodiscard]] static std::string verdict(
      const actors::member_answers& now, const actors::member_answers& earlier) {
    const actors::cluster_health health = actors::judge_health(now, earlier, actors::stuck_after);
    std::string text = absl::StrCat("survives ", health.survives);
    const auto add = [&text](const char* kind, const std::vector<actors::health_finding>& all) {
      for (const actors::health_finding& f : all)
        absl::StrAppend(&text, kind, std::string{actors::name_of_issue(f.issue)}, " ", f.member);
    };
    add(", problem ", health.problems);
    add(", doubt ", health.doubts);
    add(", note ", health.notes);
    return text;
  }
  /// The members give these answers twice.
  void expect(
      const char* what, const actors::member_answers& given, const std::string& text) const {
    cluster_.expect_text(what, verdict(given, given), text);
  }
  void expect_sentence(const actors::member_answers& given, const std::string& words) const {
    const actors::cluster_health health = actors::judge_health(given, given, actors::stuck_after);
    for (const actors::health_finding& f : health.problems)
      cluster_.expect_words("the problem", f.sentence, words);
  }

  const drill_cluster& cluster_;
  actors::member_answers real_;
};

class status_drill {
 public:
  explicit status_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void lose_directory() const {
    if (!victim().is_running()) return;
    victim().note_directory(true);
    expect_problem("directory_gone " + name(), "has lost its data directory");
    victim().note_directory(false);
    cluster_.expect_healthy();
  }

  /// Only the last three syncs together count.
  void slow_down_disk() const {
    victim().manner().sync_takes = 1'500 * millisecond;
    for (int syncs = 0; syncs < 3; ++syncs) {
      cluster_.expect_healthy();
      cluster_.value_of("a write", number_.add_and_get(1));
      cluster_.context().wait(1'600 * millisecond);
    }
    expect_problem("slow_disk " + name(), "ms for a sync");
  }

  /// A snapshot of the leader does not explain it, as long as the member fetches none.
  void stall_disk(bool with_snapshot) const {
    victim().manner().sync_takes = stall;
    cluster_.value_of("a write", number_.add_and_get(1));
    if (with_snapshot)
      cluster_.expect("a snapshot is taken", cluster_.ask_for_snapshot().index() != 0);
    expect_problem("takes_no_entries " + name(), "takes no entries");
  }

  void stall_majority() const {
    victim().manner().sync_takes = cluster_.member(2).manner().sync_takes = stall;
    static_cast<void>(number_.add_and_get(1));
    cluster_.context().wait(100 * millisecond);
    expect_problem("not_committing " + cluster_.leader().setup().name, "commits nothing");
  }

  void miss_member() const {
    const std::vector<net::address> others{
        cluster_.leader().setup().listen, cluster_.member(2).setup().listen};
    cluster_.expect_problem(others, "silent " + name(), "The leader has just heard it");
    victim().end(ending::killed);
    actors::replica_setup setup = cluster_.setup_for("t4");
    setup.listen = victim().setup().listen;
    setup.no_new_cluster = true;
    cluster_.start(setup);
    expect_problem("silent " + name(), "Another server runs there");
    cluster_.expect_problem(
        {setup.listen}, "no_leader ", "t4 says: t4 has an empty data directory");
  }

  /// The log names the member that completed the majority.
  void delay_requests() const {
    cluster_.value_of("a write", number_.add_and_get(1));
    cluster_.value_of("a read", number_.get());
    const extra_server& leader = cluster_.leader();
    cluster_.expect("fast requests are not logged", !absl::StrContains(leader.log(), "slow "));
    cluster_.member(2).end(ending::killed);
    cluster_.set_delay(80 * millisecond);
    cluster_.value_of("a write", number_.add_and_get(1));
    cluster_.expect_logged(leader, "ms until " + name() + " completed the majority (local disk: ");
    cluster_.value_of("a read", number_.get());
    cluster_.expect_logged(leader, "ms until " + name() + " completed the majority.");
  }

 private:
  static constexpr sim_duration stall = 5 * second;

  [[nodiscard]] extra_server& victim() const { return cluster_.member(1); }
  [[nodiscard]] const std::string& name() const { return victim().setup().name; }
  void expect_problem(const std::string& problem, const char* words) const {
    cluster_.expect_problem(cluster_.addresses(), problem, words);
  }

  drill_cluster& cluster_;
  const counter number_{cluster_.connect(), "number"};
};

}  // namespace

void run_status_drill(operator_context& context, prng chance) {
  run_greedy_drill(context, chance);
  const auto with_slow_log = [](actors::replica_setup& setup) {
    setup.slow_request = std::chrono::milliseconds{140};
    setup.compare_every = std::chrono::hours{1};  // the script counts the writes
  };
  drill_cluster cluster{context};
  if (!cluster.found(3, with_slow_log)) return;
  const status_drill drill{cluster};
  cluster.expect_healthy();
  changed_answers{cluster}.play();
  switch (chance.below(6)) {
    case 0:
      return drill.lose_directory();
    case 1:
      return drill.slow_down_disk();
    case 2:
      return drill.stall_disk(chance.chance(1, 2));
    case 3:
      return drill.stall_majority();
    case 4:
      return drill.miss_member();
    default:
      return drill.delay_requests();
  }
}

}  // namespace atomix::sim
