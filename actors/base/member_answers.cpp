// SPDX-License-Identifier: Apache-2.0
#include "actors/base/member_answers.hpp"

#include "actors/base/escaped_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <set>
#include <utility>

namespace atomix::actors {
namespace {

// A server that waits to found or join a cluster is not in one.
bool is_in_a_cluster(const member_status& s) {
  return !s.cluster_uuid.empty() || s.last != 0;
}

bool share_a_member(const member_status& a, const member_status& b) {
  return std::any_of(a.members.begin(), a.members.end(), [&](const member_status::peer& mine) {
    return std::any_of(b.members.begin(), b.members.end(), [&](const member_status::peer& theirs) {
      return mine.id == theirs.id;
    });
  });
}

// Whether the two lead different copies of a cluster. One cluster never has two leaders in a term,
// nor one leader in two processes.
bool lead_copies(const member_status& a, const member_status& b) {
  if (a.role != "leader" || b.role != "leader") return false;
  return a.id == b.id ? !is_same_server(a, b) : a.term == b.term;
}

struct found_cluster {
  std::vector<const member_status*> answers;
  std::vector<std::string> servers;
  std::string uuid;

  [[nodiscard]] bool includes(const member_status& s) const {
    if (!uuid.empty() && !s.cluster_uuid.empty() && uuid != s.cluster_uuid) return false;
    const auto agrees = [&](const member_status* other) {
      return is_same_cluster(*other, s);
    };
    const auto competes = [&](const member_status* other) {
      return lead_copies(*other, s);
    };
    return std::any_of(answers.begin(), answers.end(), agrees)
           && std::none_of(answers.begin(), answers.end(), competes);
  }
};

bool hears_its_leader(const member_status& s) {
  const auto leader = std::ranges::find(s.members, s.leader_id, &member_status::peer::id);
  return s.leader_id != 0 && leader != s.members.end() && leader->active;
}

}  // namespace

bool is_entry_of(const member_status::peer& entry, const member_status& member) {
  return entry.id == 0 ? entry.name == member.name : entry.id == member.id;
}

const member_status::peer* entry_of(const member_status& member, const member_status& lister) {
  for (const member_status::peer& entry : lister.members)
    if (is_entry_of(entry, member)) return &entry;
  return nullptr;
}

bool is_same_cluster(const member_status& a, const member_status& b) {
  if (a.cluster != b.cluster) return false;
  if (!a.cluster_uuid.empty() && !b.cluster_uuid.empty()) return a.cluster_uuid == b.cluster_uuid;
  return !is_in_a_cluster(a) || !is_in_a_cluster(b) || share_a_member(a, b);
}

bool is_same_server(const member_status& a, const member_status& b) {
  constexpr std::uint64_t apart_ms_max = 2'000;
  const auto [younger, older] = std::minmax(a.activity.leader_for_ms, b.activity.leader_for_ms);
  return a.id == b.id && a.name == b.name && is_same_cluster(a, b) && a.term == b.term
         && a.leader_id == b.leader_id && a.activity.leader_changes == b.activity.leader_changes
         && older - younger <= apart_ms_max;
}

member_answers::const_iterator latest_leader(const member_answers& given) {
  auto found = given.end();
  for (auto i = given.begin(); i != given.end(); ++i) {
    if (!i->second.ok() || i->second->role != "leader") continue;
    if (found == given.end() || i->second->term > found->second->term) found = i;
  }
  return found;
}

std::string several_clusters_in(const member_answers& given) {
  std::vector<found_cluster> found;
  for (const auto& [endpoint, answer] : given) {
    if (!answer.ok() || !is_in_a_cluster(*answer)) continue;
    const member_status& s = *answer;
    auto own =
        std::find_if(found.begin(), found.end(), [&](const auto& c) { return c.includes(s); });
    if (own == found.end()) own = found.emplace(found.end());
    own->answers.push_back(&s);
    own->servers.push_back(absl::StrCat(escaped(s.name), " at ", escaped(endpoint)));
    if (own->uuid.empty()) own->uuid = s.cluster_uuid;
  }
  if (found.size() < 2) return {};
  const auto describe = [](std::string* text, const found_cluster& c) {
    absl::StrAppend(
        text,
        absl::StrJoin(c.servers, ", "),
        c.uuid.empty() ? "" : absl::StrCat(" (cluster ", escaped(c.uuid), ")"));
  };
  return absl::Substitute(
      "These servers are $0 separate clusters, each with its own data: $1.",
      found.size(),
      absl::StrJoin(found, "; ", describe));
}

std::string sentences_without_leader(const member_answers& given) {
  const member_status* newest = nullptr;
  std::set<std::string> answering;
  for (const auto& [endpoint, answer] : given) {
    if (!answer.ok()) continue;
    answering.insert(answer->name);
    const bool is_newer =
        newest == nullptr
        || std::pair{answer->term, answer->last} > std::pair{newest->term, newest->last};
    if (is_newer) newest = &*answer;
  }
  if (newest == nullptr) return "No member has answered, so it is not known whether one leads.";
  if (hears_its_leader(*newest) && !answering.contains(newest->leader)) {
    return absl::Substitute(
        "$0 leads, as $1 says, but cannot be reached from here. Check its address and the "
        "firewalls.",
        escaped(newest->leader),
        escaped(newest->name));
  }
  std::string text =
      "No member leads, as far as the members that answered know. A majority must be up.";
  std::vector<std::string> voters;
  for (const member_status::peer& each : newest->members) {
    if (!each.learns)
      voters.push_back(escaped(each.name) + (answering.contains(each.name) ? "" : " (no answer)"));
  }
  if (voters.empty()) return text;
  return absl::Substitute(
      "$0 Only voters count. As far as $1 knows, they are: $2.",
      text,
      escaped(newest->name),
      absl::StrJoin(voters, ", "));
}

}  // namespace atomix::actors
