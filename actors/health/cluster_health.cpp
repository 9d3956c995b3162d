// SPDX-License-Identifier: Apache-2.0
#include "actors/health/cluster_health.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/health/balance_findings.hpp"
#include "actors/health/cluster_health_text.hpp"
#include "actors/health/damage_findings.hpp"
#include "actors/health/distance_findings.hpp"
#include "actors/health/machine_findings.hpp"

#include "instrumentation/planted.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace atomix::actors {
namespace health_rules {
namespace {

using absl::StrCat;
using std::chrono::milliseconds;
using listed_member = member_status::peer;

// Returns one entry for each server process, even if it answered at several endpoints.
std::vector<server> servers_in(const member_answers& given) {
  std::vector<server> found;
  for (const auto& [endpoint, answer] : given) {
    if (!answer.ok()) continue;
    const member_status& s = *answer;
    const auto is_it = [&](const server& other) {
      return is_same_server(*other.status, s);
    };
    if (std::none_of(found.begin(), found.end(), is_it)) found.push_back({endpoint, &s});
  }
  return found;
}

std::set<std::uint64_t> voters_of(const member_status& s) {
  std::set<std::uint64_t> ids;
  for (const listed_member& entry : s.members)
    if (!entry.learns) ids.insert(entry.id);
  return ids;
}

std::uint64_t beyond_majority(std::size_t working, std::size_t voters) {
  return working - std::min(working, voters / 2 + 1);
}

// Reports the silent endpoints that are not in the leader's list.
void add_other_silence(
    const member_answers& given, const member_status* leader, cluster_health& to) {
  for (const auto& each : given) {
    const auto is_there = [&](const listed_member& entry) {
      return entry.address == each.first;
    };
    if (each.second.ok()) continue;
    if (leader != nullptr && std::any_of(leader->members.begin(), leader->members.end(), is_there))
      continue;
    const absl::Status& why = each.second.status();
    const std::string at = escaped(each.first);
    const std::string text =
        absl::IsUnauthenticated(why)
            ? absl::Substitute(
                  "The server at $0 runs, but TLS fails: $1",
                  at,
                  escaped(std::string{why.message()}, sentence_bytes_max))
            : StrCat("No server answers at ", at, ". Start it, or correct the address.");
    to.problems.push_back({health_issue::silent, "", each.first, text});
  }
}

// The index that a member has reached, and the index that it should reach.
struct position {
  std::uint64_t reached = 0;
  std::uint64_t goal = 0;
};

// What a member says, and what its leader says in the same sample.
struct sample {
  const member_status& own;
  const member_status& leader;
  const listed_member& entry;
};

position log_position(const sample& s) {
  // A leader that does not report how much of its own log is durable is judged by its commits.
  const bool is_unknown = s.own.id == s.leader.id && s.entry.match == 0;
  if (is_unknown) return {s.leader.last, s.leader.last};
  // The leader does not learn that a disk was put back to an earlier image.
  return {std::min(s.entry.match, s.own.last), s.leader.last};
}
position commit_position(const sample& s) {
  return {s.leader.commit, s.leader.last};
}
position apply_position(const sample& s) {
  return {s.own.applied, s.own.commit};
}

// Whether the member takes, fetches or loads a snapshot. Its log or state may stand still
// meanwhile.
bool is_busy_with_snapshot(const member_status& s) {
  return s.snapshot_in_progress || s.snapshot > s.applied;
}

// Judges one cluster that has a leader.
class judge {
 public:
  judge(const member_answers& now, const member_answers& earlier, milliseconds between)
      : now_(now),
        earlier_(earlier),
        between_(are_comparable(now, earlier) ? std::optional{between} : std::nullopt),
        servers_(servers_in(now)),
        leader_(*latest_leader(now)->second) {}

  [[nodiscard]] cluster_health verdict() && {
    std::size_t working = 0;
    for (const server& s : servers_) {
      if (s.status->directory_is_gone) continue;  // see `add_lost_directories`
      if (has_room(s) && works(s) && s.status->damage.mended == s.status->damage.found) ++working;
    }
    for (const listed_member& entry : leader_.members) {
      const auto is_it = [&](const server& s) {
        return is_entry_of(entry, *s.status);
      };
      if (std::none_of(servers_.begin(), servers_.end(), is_it))
        found_.problems.push_back(silence_of(entry, now_, latest_leader(now_)->first));
    }
    add_other_silence(now_, &leader_, found_);
    add_balance_findings(leader_, found_);
    // The list does not say which voters are in which half of a joint configuration (thesis 4.3).
    if (leader_.members_change) {
      found_.notes.push_back(
          {health_issue::members_change,
           "",
           "",
           "The members are changing. Stop no member until that is complete."});
    } else if (leader_works_) {
      found_.survives = beyond_majority(working, voters_of(leader_).size());
    }
    return std::move(found_);
  }

 private:
  // A slow disk is a problem too if the member has no vote, or pauses for a snapshot.
  bool works(const server& s) {
    const std::size_t before = found_.problems.size() + found_.doubts.size();
    if (counts(s)) return has_good_disk(s);
    const bool is_slow = std::chrono::milliseconds{s.status->activity.recent_sync_ms} >= slow_sync;
    if (is_slow && found_.problems.size() + found_.doubts.size() == before) has_good_disk(s);
    return false;
  }

  // Whether the server counts as a healthy voter. Records at most one finding for it.
  bool counts(const server& s) {
    const member_status& own = *s.status;
    const listed_member* const entry = entry_of(own, leader_);
    if (!is_unique(s, entry)) return false;
    if (entry == nullptr) {
      return suspect(about(
          s,
          health_issue::not_a_member,
          absl::Substitute(
              "is not a member of the cluster that $0 leads. If it was started with --join, its "
              "log says what it waits for; otherwise stop it.$1",
              escaped(leader_.name),
              own_words(own))));
    }
    const sample present{own, leader_, *entry};
    if (own.id == leader_.id) {
      leader_works_ = advances(s, present);
      return leader_works_ && !entry->learns;
    }
    if (!is_in_touch(s, *entry) || !hears_followers(s)) return false;
    if (entry->kind == member_kind::reserve || !advances(s, present)) return false;
    if (entry->kind == member_kind::passive) return false;
    if (!entry->learns && own.role == "follower" && voters_of(own) == voters_of(leader_))
      return true;
    found_.notes.push_back(
        about(s, health_issue::catching_up, "is catching up, and does not count yet."));
    return false;
  }

  // Checked first, because a full disk causes whatever else the member shows.
  bool has_room(const server& s) {
    const member_status& own = *s.status;
    const bool needs_snapshot = own.last < leader_.snapshot;
    if (own.unfit_snapshot_bytes != 0 && (needs_snapshot || !own.log_lacks_room)) {
      found_.problems.push_back(small_disk(s));
      return !needs_snapshot;
    }
    if (!own.log_lacks_room) return true;
    found_.problems.push_back(
        about(s, health_issue::no_space, "has a full disk, and cannot keep up. Free space there."));
    return false;
  }

  bool has_good_disk(const server& s) {
    const std::uint64_t sync_ms = s.status->activity.recent_sync_ms;
    if (sync_ms < static_cast<std::uint64_t>(slow_sync.count())) return true;
    found_.problems.push_back(about(
        s,
        health_issue::slow_disk,
        absl::Substitute(
            "needs $0 ms for a sync. If a majority does, sessions with the default timeout expire. "
            "Check its disk.",
            sync_ms)));
    return false;
  }

  // Of two servers with one name, the one on the leader's list is the member. If both are on it
  // with different ids, one replaces the other.
  bool is_unique(const server& s, const listed_member* entry) {
    for (const server& other : servers_) {
      if (&other == &s || other.status->name != s.status->name) continue;
      if (entry != nullptr && other.status->id != s.status->id) continue;
      return suspect(about(
          s,
          health_issue::duplicate,
          absl::Substitute(
              "has the same name as the server at $0. Stop the one that was started by mistake; a "
              "new member needs its own name and an empty data directory.$1",
              escaped(other.endpoint),
              own_words(*s.status))));
    }
    return true;
  }

  bool is_in_touch(const server& s, const listed_member& entry) {
    const member_status& own = *s.status;
    const bool follows = own.leader_id == leader_.id && own.term == leader_.term;
    if (follows && entry.active) return true;
    return suspect(about(
        s,
        health_issue::cut_off,
        absl::Substitute(
            "is cut off: it answers, but $0 the leader $1. Read its log, and check addresses, "
            "firewalls and certificates between the two.$2",
            follows ? "is not heard by" : "does not follow",
            escaped(leader_.name),
            own_words(own))));
  }

  // Without the leader, the others need their links to each other. A follower that reports its
  // links marks its leader as active, too.
  bool hears_followers(const server& s) {
    const listed_member* const leader = entry_of(leader_, *s.status);
    if (leader == nullptr || !leader->active) return true;
    for (const server& other : servers_) {
      const listed_member* const seen = entry_of(*other.status, *s.status);
      const listed_member* const led = entry_of(*other.status, leader_);
      if (other.status->id == s.status->id || seen == nullptr || led == nullptr) continue;
      if (led->active && !led->learns && !seen->active) return suspect(lack_of_link(s, other));
    }
    return true;
  }

  bool advances(const server& s, const sample& present) {
    const std::optional<sample> past = earlier_sample_of(s);
    const auto rests = [&](position (*position_in)(const sample&)) {
      const position at = position_in(present);
      if (at.reached >= at.goal) return false;
      if (!past) return true;
      const position was = position_in(*past);
      return at.reached < was.goal && at.reached <= was.reached;
    };
    const bool leads = present.own.id == leader_.id;
    // A learner is sent only what is committed.
    const bool has_its_share =
        present.entry.learns && log_position(present).reached >= leader_.commit;
    std::optional<health_finding> stuck;
    if (!has_its_share && rests(log_position)) {
      stuck = stuck_log(s, log_position(present).reached, leader_.last);
    } else if (leads && rests(commit_position)) {
      stuck = stuck_commit(s);
    } else if (rests(apply_position)) {
      stuck = stuck_state(s);
    }
    if (!stuck) return true;
    if (!past || *between_ < stuck_after) {
      found_.doubts.push_back(*std::move(stuck));
    } else if (has_snapshot_as_reason(stuck->issue, present, *past)) {
      found_.notes.push_back(about(
          s, health_issue::catching_up, "is busy with a snapshot, and does not count meanwhile."));
    } else {
      found_.problems.push_back(*std::move(stuck));
    }
    return false;
  }

  static bool has_snapshot_as_reason(
      health_issue issue, const sample& present, const sample& past) {
    if (issue == health_issue::not_committing) return false;
    // Only a member whose next entry may be gone from the leader's log waits for a snapshot.
    if (issue == health_issue::takes_no_entries
        && log_position(present).reached >= present.leader.snapshot)
      return false;
    return is_busy_with_snapshot(present.own) || is_busy_with_snapshot(past.own)
           || present.own.snapshot > past.own.snapshot;
  }

  [[nodiscard]] std::optional<sample> earlier_sample_of(const server& s) const {
    if (!between_) return std::nullopt;
    const member_status& leader = *latest_leader(earlier_)->second;
    for (const auto& [endpoint, answer] : earlier_) {
      if (!answer.ok() || answer->id != s.status->id) continue;
      if (const listed_member* const entry = entry_of(*answer, leader))
        return sample{*answer, leader, *entry};
    }
    return std::nullopt;
  }

  // Records a disagreement, which is a problem only if it lasts, because answers are not
  // simultaneous. Returns false.
  bool suspect(health_finding finding) {
    const bool lasts = between_ && *between_ >= cut_off_after;
    (lasts ? found_.problems : found_.doubts).push_back(std::move(finding));
    return false;
  }

  const member_answers& now_;
  const member_answers& earlier_;
  std::optional<milliseconds> between_;  // none: `earlier_` is of no use
  std::vector<server> servers_;
  const member_status& leader_;
  bool leader_works_ = false;
  cluster_health found_;
};

cluster_health judge_by_presence(const member_answers& given, const member_status& leader) {
  cluster_health found;
  add_other_silence(given, nullptr, found);
  std::size_t answering = 0;
  for (const server& s : servers_in(given)) {
    const listed_member* const entry = entry_of(*s.status, leader);
    if (entry != nullptr && !entry->learns) ++answering;
  }
  found.survives = beyond_majority(answering, voters_of(leader).size());
  return found;
}

}  // namespace
}  // namespace health_rules

cluster_health judge_health(
    const member_answers& now, const member_answers& earlier, std::chrono::milliseconds between) {
  const auto leader = latest_leader(now);
  const std::string several = several_clusters_in(now);
  cluster_health found;
  if (leader != now.end() && planted(bug::status_ignores_lag)) {
    found = health_rules::judge_by_presence(now, *leader->second);
  } else if (!several.empty()) {
    found.problems.push_back(
        {health_issue::several_clusters,
         "",
         "",
         several
             + " Keep the cluster that has the right data. Stop the other servers, and start them "
               "with --join and empty data directories."});
    health_rules::add_other_silence(now, nullptr, found);
  } else if (leader == now.end()) {
    found.problems.push_back(health_rules::lack_of_leader(health_rules::servers_in(now)));
    health_rules::add_other_silence(now, nullptr, found);
  } else {
    found = health_rules::judge{now, earlier, between}.verdict();
  }
  for (health_finding& f : health_rules::faults_of_machines(health_rules::servers_in(now)))
    found.problems.push_back(std::move(f));
  health_rules::add_lost_directories(now, found);
  health_rules::add_damage_findings(now, found);
  health_rules::add_distance_findings(now, found);
  for (const auto& [endpoint, answer] : now)
    if (several.empty() && answer.ok() && found.uuid.empty()) found.uuid = answer->cluster_uuid;
  return found;
}

bool are_comparable(const member_answers& now, const member_answers& earlier) {
  const auto is = latest_leader(now);
  const auto was = latest_leader(earlier);
  return is != now.end() && was != earlier.end() && is->second->id == was->second->id
         && is->second->term == was->second->term;
}

}  // namespace atomix::actors
