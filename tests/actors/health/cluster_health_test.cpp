// SPDX-License-Identifier: Apache-2.0
// The verdict on a cluster, from answers that are written down here.
#include "actors/health/cluster_health.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atomix::actors::health_test {
namespace {

using std::chrono::milliseconds;

// Members n1, n2, ... at the endpoints e1, e2, ...; n1 leads, and all have applied entry 10.
struct answering_cluster {
  member_answers answers;

  explicit answering_cluster(std::uint64_t size = 3) {
    member_status s;
    s.cluster_uuid = "u";
    s.term = 2;
    s.leader_id = 1;
    s.commit = s.applied = s.last = 10;
    for (std::uint64_t id = 1; id <= size; ++id)
      s.members.push_back({absl::StrCat("n", id), absl::StrCat("e", id), 10, true, false, id});
    for (const member_status::peer& entry : s.members) {
      s.id = entry.id;
      s.name = entry.name;
      s.role = entry.id == 1 ? "leader" : "follower";
      answers.emplace(entry.address, s);
    }
  }
  member_status& at(int number) { return *answers.at(absl::StrCat("e", number)); }
  member_status::peer& entry(std::size_t number) { return at(1).members.at(number - 1); }
  void silence(int number) { answers[absl::StrCat("e", number)] = absl::UnavailableError("no"); }
};

// "ISSUE MEMBER, doubt ISSUE MEMBER, survives N"
std::string in_short(const cluster_health& health) {
  std::vector<std::string> parts;
  const auto add = [&](const char* prefix, const std::vector<health_finding>& findings) {
    for (const health_finding& f : findings) {
      const std::string issue{name_of_issue(f.issue)};
      parts.push_back(absl::StrCat(prefix, issue, f.member.empty() ? "" : " ", f.member));
    }
  };
  add("", health.problems);
  add("doubt ", health.doubts);
  add("note ", health.notes);
  parts.push_back(absl::StrCat("survives ", health.survives));
  return absl::StrJoin(parts, ", ");
}

std::string at_once(const answering_cluster& c) {
  return in_short(judge_health(c.answers));
}
std::string if_it_lasts(const answering_cluster& c) {
  return in_short(judge_health(c.answers, c.answers, stuck_after));
}

TEST(ClusterHealth, very_slow_disks_and_deleted_directories_are_problems) {
  answering_cluster c;
  c.at(2).activity.recent_sync_ms = 700;
  EXPECT_EQ(in_short(judge_health(c.answers)), "survives 1");
  c.at(2).activity.recent_sync_ms = 2'000;
  c.at(3).directory_is_gone = true;
  EXPECT_EQ(in_short(judge_health(c.answers)), "slow_disk n2, directory_gone n3, survives 0");
}

TEST(ClusterHealth, a_disk_that_is_too_small_for_the_snapshot_is_named) {
  answering_cluster c;
  c.at(1).snapshot = 8;
  c.at(3).unfit_snapshot_bytes = 20U << 20U;
  c.at(3).disk_free_bytes = 13U << 20U;
  EXPECT_EQ(at_once(c), "no_space n3, survives 1");  // it still takes entries
  c.at(3).last = c.at(3).commit = c.at(3).applied = c.entry(3).match = 0;
  c.at(3).log_lacks_room = true;  // while the draft fills the disk
  EXPECT_EQ(if_it_lasts(c), "no_space n3, survives 0");
  EXPECT_EQ(
      judge_health(c.answers).problems.at(0).sentence,
      "n3 at e3 has a disk that is too small for the snapshot: that needs 20 MiB, and 13 MiB are "
      "free. Free space there, or give it a larger disk.");
}

TEST(ClusterHealth, AnIdleClusterNeedsOneSample) {
  for (const std::uint64_t size : {1U, 2U, 3U, 4U, 5U})
    EXPECT_EQ(at_once(answering_cluster{size}), absl::StrCat("survives ", (size - 1) / 2));
  EXPECT_EQ(judge_health(answering_cluster{}.answers).uuid, "u");
}

TEST(ClusterHealth, SilentMembersDoNotCount) {
  answering_cluster c{5};
  c.silence(5);
  EXPECT_EQ(at_once(c), "silent n5, survives 1");
  c.answers.erase("e4");
  c.entry(4).address.clear();
  EXPECT_EQ(at_once(c), "silent n4, silent n5, survives 0");
  c.silence(1);
  EXPECT_EQ(at_once(c), "no_leader, silent, silent, survives 0");
}

TEST(ClusterHealth, AMemberMustFollowAndBeHeard) {
  answering_cluster unheard;
  unheard.entry(3).active = false;
  EXPECT_EQ(at_once(unheard), "doubt cut_off n3, survives 0");
  EXPECT_EQ(if_it_lasts(unheard), "cut_off n3, survives 0");
  answering_cluster deposed;
  deposed.at(3).role = "leader";
  deposed.at(3).leader_id = 3;
  deposed.at(3).term = 1;
  EXPECT_EQ(if_it_lasts(deposed), "cut_off n3, survives 0");
}

TEST(ClusterHealth, BehindIsAProblemOnlyWithoutProgress) {
  answering_cluster earlier;
  earlier.entry(3).match = 5;
  answering_cluster now = earlier;
  const auto after = [&](milliseconds between) {
    return in_short(judge_health(now.answers, earlier.answers, between));
  };
  EXPECT_EQ(at_once(now), "doubt takes_no_entries n3, survives 0");
  EXPECT_EQ(after(milliseconds{2'800}), "doubt takes_no_entries n3, survives 0");
  EXPECT_EQ(after(stuck_after), "takes_no_entries n3, survives 0");
  now.entry(3).match = 6;
  EXPECT_EQ(after(milliseconds{20}), "survives 1");
  earlier.at(1).term = 1;
  EXPECT_EQ(after(stuck_after), "doubt takes_no_entries n3, survives 0");
}

TEST(ClusterHealth, AMemberWithLessThanItAcknowledgedIsBehind) {
  answering_cluster c;
  c.at(3).last = c.at(3).commit = c.at(3).applied = 5;
  EXPECT_EQ(if_it_lasts(c), "takes_no_entries n3, survives 0");
}

TEST(ClusterHealth, FollowersMustHearEachOther) {
  answering_cluster c;
  c.at(3).members[1].active = false;
  EXPECT_EQ(if_it_lasts(c), "cut_off n3, survives 0");
  c.at(3).members[0].active = false;  // it does not report its links
  EXPECT_EQ(if_it_lasts(c), "survives 1");
}

TEST(ClusterHealth, AnEntryThatHasJustComeIsNoLag) {
  const answering_cluster earlier;
  answering_cluster now;
  now.at(1).last = 11;
  EXPECT_EQ(in_short(judge_health(now.answers, earlier.answers, stuck_after)), "survives 1");
}

TEST(ClusterHealth, AMemberMustApply) {
  answering_cluster c{5};
  c.at(3).applied = 9;
  EXPECT_EQ(if_it_lasts(c), "not_applying n3, survives 1");
  c.at(1).applied = 9;
  EXPECT_EQ(if_it_lasts(c), "not_applying n1, not_applying n3, survives 0");
}

TEST(ClusterHealth, TheLeaderMustSaveAndCommit) {
  answering_cluster c;
  c.entry(1).match = 9;
  EXPECT_EQ(if_it_lasts(c), "takes_no_entries n1, survives 0");
  c.entry(1).match = 0;  // not reported
  EXPECT_EQ(if_it_lasts(c), "survives 1");
  c.at(1).commit = c.at(1).applied = 9;
  EXPECT_EQ(if_it_lasts(c), "not_committing n1, survives 0");
}

TEST(ClusterHealth, FetchingASnapshotIsNoProblemAndDoesNotCount) {
  answering_cluster c;
  c.entry(3).match = 2;
  c.at(3).snapshot_in_progress = true;
  EXPECT_EQ(if_it_lasts(c), "takes_no_entries n3, survives 0");  // it needs no snapshot
  c.at(1).snapshot = 8;
  EXPECT_EQ(if_it_lasts(c), "note catching_up n3, survives 0");
}

TEST(ClusterHealth, ChangesOfMembersAreJudgedWithCare) {
  answering_cluster c;
  c.at(2).members[2].learns = true;
  EXPECT_EQ(at_once(c), "note catching_up n2, survives 0");
  answering_cluster joint{5};
  joint.at(1).members_change = true;
  EXPECT_EQ(at_once(joint), "note members_change, survives 0");
}

TEST(ClusterHealth, AReplacementHasTheNameAndAddressOfTheDeadVoter) {
  answering_cluster c;
  c.entry(3).active = false;
  for (const int number : {1, 2, 3})
    c.at(number).members.push_back({"n3", "e3", 10, true, true, 4});
  c.at(3).id = 4;
  c.at(3).role = "learner";
  EXPECT_EQ(at_once(c), "silent n3, note catching_up n3, survives 0");
}

TEST(ClusterHealth, TwoServersWithOneName) {
  answering_cluster c;
  c.answers.emplace("e4", c.at(3));
  EXPECT_EQ(at_once(c), "survives 1");  // one server at two addresses
  c.at(4).leader_id = 0;
  EXPECT_EQ(if_it_lasts(c), "duplicate n3, duplicate n3, survives 0");  // a copy of its disk
  c.at(4).id = 4;
  EXPECT_EQ(if_it_lasts(c), "duplicate n3, survives 1");
  c.at(4).name = "n4";
  EXPECT_EQ(if_it_lasts(c), "not_a_member n4, survives 1");
}

TEST(ClusterHealth, SeveralClusters) {
  answering_cluster c{1};
  c.answers.emplace("e2", c.at(1));
  c.at(2).cluster_uuid = "v";
  EXPECT_EQ(at_once(c), "several_clusters, survives 0");
  EXPECT_EQ(judge_health(c.answers).uuid, "");
  c.at(2).cluster_uuid = "u";
  c.at(2).term = 3;
  EXPECT_EQ(at_once(c), "several_clusters, survives 0");  // a copy of its disk
}

TEST(ClusterHealth, ServersWithoutAClusterUuidAgreeIfTheyShareMembers) {
  answering_cluster c;
  c.at(1).cluster_uuid.clear();
  EXPECT_EQ(at_once(c), "survives 1");
  EXPECT_EQ(judge_health(c.answers).uuid, "u");
  c.at(1).members.resize(1);
  c.at(1).id = c.entry(1).id = 9;
  EXPECT_EQ(at_once(c), "several_clusters, survives 0");
}

TEST(ClusterHealth, NamesTheMembersWhoseStateIsOdd) {
  answering_cluster c;
  c.at(1).differences = c.at(2).differences = {{"n3", "r", 9}};
  EXPECT_EQ(at_once(c), "states_differ n1, states_differ n2, states_differ n3, survives 1");
  c.silence(3);
  EXPECT_EQ(at_once(c), "silent n3, states_differ n3, survives 0");
}

TEST(ClusterHealth, AFailedMigrationIsOneProblem) {
  answering_cluster c;
  c.at(1).unmigrated = c.at(2).unmigrated = {1, "r"};
  EXPECT_EQ(at_once(c), "not_migrated, survives 1");
}

TEST(ClusterHealth, WordsOfMembersStayText) {
  answering_cluster c{1};
  c.at(1).role = "follower";
  c.at(1).trouble = "waits\x1b[2J";
  EXPECT_TRUE(judge_health(c.answers).problems.at(0).sentence.ends_with("waits\\x1b[2J"));
}

}  // namespace
}  // namespace atomix::actors::health_test
