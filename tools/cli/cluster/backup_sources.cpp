// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/cluster/backup_sources.hpp"

#include "actors/admin/member_search.hpp"
#include "actors/config/quantities.hpp"
#include "actors/health/cluster_health.hpp"

#include "net/address.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace atomix::tools {
namespace {

struct answering_member {
  std::string endpoint;
  member_status status;
};
using answering_members = std::vector<answering_member>;

bool is_address(const std::string& text) {
  return text.contains(':') && net::parse_address(text).ok();
}

answering_members those_that_answered(const actors::member_answers& given) {
  answering_members found;
  for (const auto& [endpoint, answer] : given)
    if (answer.ok()) found.push_back({actors::endpoint_of(*answer, endpoint), *answer});
  return found;
}

// Waits one second for a member that hangs; the whole timeout only if the answers name no source.
actors::member_answers ask_for_sources(const std::string& servers, const backup_arguments& a) {
  const auto hurry = std::min(a.timeout, std::chrono::milliseconds{1'000});
  actors::member_answers given = actors::ask_members(split_list(servers), hurry, a.tls, a.cluster);
  const answering_members found = those_that_answered(given);
  const bool has_source = std::any_of(found.begin(), found.end(), [&](const auto& m) {
    return a.from.empty() || is_address(a.from) || m.status.name == a.from;
  });
  const bool is_enough = has_source && (a.stale || actors::leader_in(given) != nullptr);
  const bool is_late = std::any_of(given.begin(), given.end(), [](const auto& each) {
    return absl::IsDeadlineExceeded(each.second.status());
  });
  if (is_enough || !is_late || hurry == a.timeout) return given;
  return actors::ask_members(split_list(servers), a.timeout, a.tls, a.cluster);
}

// A scheduled backup must not fail because the leader changes just then. The wait is short, because
// an operator who has lost the majority needs the advice in the error.
actors::member_answers ask_until_one_leads(const std::string& servers, const backup_arguments& a) {
  constexpr std::chrono::milliseconds time_for_election{5'000};
  actors::member_answers given;
  actors::retry_for(std::min(a.timeout, time_for_election), [&] {
    given = ask_for_sources(servers, a);
    const bool awaits_leader =
        !a.stale && actors::leader_in(given) == nullptr && !those_that_answered(given).empty();
    return awaits_leader ? absl::UnavailableError("no member leads") : absl::OkStatus();
  }).IgnoreError();  // the caller explains the last answers
  return given;
}

absl::Status keep_named(answering_members& found, const std::string& name) {
  const std::string names = absl::StrJoin(
      found, ", ", [](std::string* out, const auto& m) { out->append(m.status.name); });
  std::erase_if(found, [&](const answering_member& m) { return m.status.name != name; });
  if (!found.empty()) return absl::OkStatus();
  return absl::NotFoundError(
      absl::StrCat("--from: no member called '", name, "' answers. These do: ", names, "."));
}

// Followers come first, so that the leader's clients do not wait. Members that do not follow the
// leader may never get its last committed entry: one is asked only if there is no other source.
absl::StatusOr<std::vector<backup_source>> current_sources(
    answering_members found, const member_status* leader) {
  if (leader == nullptr) {
    return absl::UnavailableError(
        "No member leads, as far as the members that answered know. A majority must be up. "
        "To save what one member has, add --stale.");
  }
  const auto rank = [&](const answering_member& m) {
    if (m.status.id == leader->id) return std::pair{1, m.status.applied};
    const member_status::peer* const peer = actors::entry_of(m.status, *leader);
    const bool follows =
        peer != nullptr && peer->active && !peer->learns && m.status.leader == leader->name;
    const bool is_slow =
        std::chrono::milliseconds{m.status.activity.recent_sync_ms} >= actors::slow_sync;
    return std::pair{follows && !is_slow ? 2 : 0, m.status.applied};
  };
  std::stable_sort(
      found.begin(), found.end(), [&](const auto& a, const auto& b) { return rank(a) > rank(b); });
  std::vector<backup_source> sources;
  for (const answering_member& m : found) {
    if (!sources.empty() && rank(m).first == 0) continue;
    sources.push_back(
        {m.status.name, m.endpoint, leader->commit, m.status.last, m.status.differences});
  }
  // A member whose state differs from many others is likely to be the wrong one, so it comes last.
  std::ranges::stable_sort(
      sources, {}, [](const backup_source& s) { return s.differences.size(); });
  return sources;
}

// A damaged member runs without its log, so its figures say nothing about its data.
std::string advice_without_commits(const answering_members& found) {
  const auto has_intact_log = [](const member_status& s) {
    return s.role != "reserve" && s.damage.found == s.damage.mended && s.last != 0;
  };
  const member_status& best = std::ranges::max_element(found, {}, [&](const answering_member& m) {
                                return std::pair{has_intact_log(m.status), m.status.last};
                              })->status;
  if (has_intact_log(best)) {
    const bool is_any_damaged = std::ranges::any_of(found, [](const answering_member& m) {
      return m.status.damage.found != m.status.damage.mended;
    });
    return absl::StrCat(
        best.name,
        " has had no leader since it started, so it has applied nothing. ",
        found.size() > 1 ? "Of the members that answer, it has the longest intact log. " : "",
        is_any_damaged ? "A damaged log may still hold more, so keep all data directories, and "
                         "first compare them: `atomix recover --data DIR` changes nothing, and "
                         "prints the last usable entry. If none has more than this member: "
                       : "",
        "Stop it, copy its data directory, and use: atomix recover --copy");
  }
  if (best.role == "reserve")
    return best.name + " is a reserve, which gets no data: choose another member.";
  return "The members that were asked have a damaged log, or none. Start another member, or ask "
         "it. If none is left, see: atomix recover --help";
}

absl::StatusOr<std::vector<backup_source>> stale_sources(const answering_members& found) {
  std::vector<backup_source> sources;
  for (const auto& [endpoint, s] : found)
    if (s.commit > 0) sources.push_back({s.name, endpoint, s.commit, s.last, s.differences});
  std::stable_sort(sources.begin(), sources.end(), [](const auto& a, const auto& b) {
    return a.at_least > b.at_least;
  });
  if (!sources.empty()) return sources;
  return absl::FailedPreconditionError(advice_without_commits(found));
}

}  // namespace

absl::StatusOr<std::vector<backup_source>> find_backup_sources(const backup_arguments& a) {
  const bool has_address = is_address(a.from);
  answering_members found;
  if (has_address) {
    const auto chosen = actors::ask_server(a.from, a.timeout, a.tls, a.cluster);
    if (!chosen.ok()) return chosen.status();
    found.push_back({actors::endpoint_of(*chosen, a.from), *chosen});
    if (a.stale) return stale_sources(found);
  }
  // The leader must be that of the chosen member's cluster.
  const std::string& servers = has_address ? a.from : a.servers;
  const auto answers = actors::of_one_cluster(ask_until_one_leads(servers, a), split_list(servers));
  if (!answers.ok()) return answers.status();
  const actors::member_answers& given = *answers;
  if (absl::Status refused = actors::refusal_in(given); !refused.ok()) return refused;
  if (!has_address) found = those_that_answered(given);
  if (found.empty()) {
    return absl::UnavailableError(
        absl::StrCat("No member answers at ", a.servers, ". Name one that runs with --connect."));
  }
  for (answering_member& m : found)
    m.status.differences = actors::differences_from(m.status.name, given);
  if (!has_address && !a.from.empty()) {
    if (auto s = keep_named(found, a.from); !s.ok()) return s;
  }
  return a.stale ? stale_sources(found)
                 : current_sources(std::move(found), actors::leader_in(given));
}

}  // namespace atomix::tools
