// SPDX-License-Identifier: Apache-2.0
#include "actors/admin/member_search.hpp"

#include "actors/admin/server_requests.hpp"
#include "actors/base/cluster_names.hpp"

#include "resources/handle/future.hpp"

#include <algorithm>
#include <future>
#include <map>
#include <set>
#include <utility>

namespace atomix::actors {
namespace {

// Asks all `endpoints` at once, so that a dead one costs its time-out only once.
void ask(
    const std::vector<std::string>& endpoints,
    std::chrono::milliseconds timeout,
    const tls_options& tls,
    const std::string& cluster,
    member_answers& into) {
  std::map<std::string, std::future<absl::StatusOr<member_status>>> pending;
  for (const std::string& endpoint : endpoints) {
    if (into.contains(endpoint)) continue;
    pending.emplace(endpoint, std::async(std::launch::async, [endpoint, timeout, &tls, &cluster] {
                      return ask_server(endpoint, timeout, tls, cluster);
                    }));
  }
  for (auto& [endpoint, answer] : pending)
    into.emplace(endpoint, answer.get());
}

// Whether the member `entry` has answered. Only answers from the cluster of `lister` count.
bool has_answered(
    const member_status::peer& entry, const member_status& lister, const member_answers& given) {
  return std::any_of(given.begin(), given.end(), [&](const auto& each) {
    return each.second.ok() && is_entry_of(entry, *each.second)
           && is_same_cluster(lister, *each.second);
  });
}

struct listed_addresses {
  std::set<std::string> all;
  std::set<std::string> missed;  // addresses of members that have answered nowhere
};

listed_addresses addresses_listed_in(const member_answers& given) {
  listed_addresses found;
  for (const auto& [endpoint, answer] : given) {
    if (!answer.ok()) continue;
    for (const member_status::peer& entry : answer->members) {
      if (entry.address.empty()) continue;
      found.all.insert(entry.address);
      if (!has_answered(entry, *answer, given)) found.missed.insert(entry.address);
    }
  }
  return found;
}

// Returns one answer of each server, and the errors of the members that answered at no address.
member_answers one_of_each(const member_answers& given) {
  const listed_addresses listed = addresses_listed_in(given);
  member_answers kept;
  for (const auto& each : given) {
    const auto is_the_same = [&](const auto& other) {
      return other.second.ok() && is_same_server(*other.second, *each.second);
    };
    const bool is_repeated =
        each.second.ok() ? std::any_of(kept.begin(), kept.end(), is_the_same)
                         : listed.all.contains(each.first) && !listed.missed.contains(each.first);
    if (!is_repeated) kept.insert(each);
  }
  return kept;
}

// Returns a route through a relay to each member that has answered nowhere. The leader knows best
// who is alive.
std::vector<std::string> relayed_routes(const member_answers& given) {
  std::map<std::string, std::string> by_name;
  const member_status* const leader = leader_in(given);
  for (const auto& [endpoint, answer] : given) {
    if (!answer.ok() || endpoint.contains('/')) continue;
    for (const member_status::peer& entry : (leader == nullptr ? *answer : *leader).members) {
      if (entry.active && !has_answered(entry, *answer, given))
        by_name.try_emplace(entry.name, endpoint + "/" + entry.name);
    }
  }
  std::vector<std::string> routes;
  routes.reserve(by_name.size());
  for (const auto& [name, route] : by_name)
    routes.push_back(route);
  return routes;
}

// A relay that fails adds nothing to the error of the direct way.
void ask_through_relays(
    member_answers& given,
    std::chrono::milliseconds timeout,
    const tls_options& tls,
    const std::string& cluster) {
  member_answers relayed;
  ask(relayed_routes(given), timeout, tls, cluster, relayed);
  std::erase_if(relayed, [](const auto& each) { return !each.second.ok(); });
  given.merge(relayed);
}

// Asks the listed members that have not answered yet. Others may know a member by an address that
// is unreachable from here, as behind port mapping, so that address is only a fallback.
member_answers ask_listed_members(
    member_answers given,
    std::chrono::milliseconds timeout,
    const tls_options& tls,
    const std::string& cluster) {
  // A member that was away names the leader, and the leader names those that have joined since.
  constexpr int rounds = 3;
  for (int round = 0; round < rounds; ++round) {
    const std::set<std::string> missed = addresses_listed_in(given).missed;
    ask({missed.begin(), missed.end()}, timeout, tls, cluster, given);
  }
  return given;
}

// Drops answers of other clusters. Such a server may run at a member's address, but the user did
// not name it. That member gets an error, unless it has answered elsewhere.
member_answers of_named_clusters(
    const member_answers& given, const std::vector<std::string>& servers) {
  member_answers kept;
  for (const auto& each : given) {
    const auto is_its_cluster = [&](const std::string& endpoint) {
      const auto other = given.find(endpoint);
      return other != given.end() && other->second.ok()
             && is_same_cluster(*other->second, *each.second);
    };
    if (!each.second.ok() || std::ranges::any_of(servers, is_its_cluster)) kept.insert(each);
  }
  for (const std::string& address : addresses_listed_in(kept).missed) {
    if (!given.contains(address)) continue;
    kept.try_emplace(address, absl::UnavailableError("a server of another cluster answers there"));
  }
  return kept;
}

}  // namespace

absl::StatusOr<member_status> ask_server(
    const std::string& endpoint,
    std::chrono::milliseconds timeout,
    const tls_options& tls,
    const std::string& cluster) {
  auto answer = status_of(endpoint, timeout, tls);
  if (!answer.ok()) return answer;
  const cluster_names names{answer->cluster, answer->cluster_alias};
  if (auto ok = check_wanted_cluster(names, cluster); !ok.ok()) return ok;
  return answer;
}

member_answers ask_members(
    const std::vector<std::string>& servers,
    std::chrono::milliseconds timeout,
    const tls_options& tls,
    const std::string& cluster) {
  member_answers given;
  ask(servers, timeout, tls, cluster, given);
  given = ask_listed_members(std::move(given), timeout, tls, cluster);
  ask_through_relays(given, timeout, tls, cluster);
  return one_of_each(given);
}

member_answers ask_other_members(
    const member_status& own, std::chrono::milliseconds timeout, const tls_options& tls) {
  const member_status::peer* const entry = entry_of(own, own);
  const bool has_address = entry != nullptr && !entry->address.empty();
  return one_of_each(
      ask_listed_members({{has_address ? entry->address : this_server, own}}, timeout, tls, {}));
}

std::string endpoint_of(const member_status& member, const std::string& endpoint) {
  const member_status::peer* const entry = entry_of(member, member);
  const bool is_certain = entry == nullptr || entry->address == endpoint || endpoint.contains('/');
  return is_certain ? endpoint : endpoint + "/" + member.name;
}

std::string name_at(const member_answers& given, const std::string& endpoint) {
  for (const auto& [asked, answer] : given) {
    if (!answer.ok()) continue;
    for (const member_status::peer& peer : answer->members)
      if (peer.address == endpoint) return peer.name;
  }
  return {};
}

std::vector<std::string> members_without_address(const member_answers& given) {
  std::vector<std::string> names;
  const member_status* const leader = leader_in(given);
  if (leader == nullptr) return names;
  for (const member_status::peer& peer : leader->members)
    if (peer.address.empty() && !has_answered(peer, *leader, given)) names.push_back(peer.name);
  return names;
}

const member_status* leader_in(const member_answers& given, std::string* endpoint) {
  const auto found = latest_leader(given);
  if (found == given.end()) return nullptr;
  if (endpoint != nullptr) *endpoint = found->first;
  return &*found->second;
}

absl::Status retry_for(
    std::chrono::milliseconds timeout, const std::function<absl::Status()>& attempt) {
  const promise<void> pause;  // never set
  const auto start = std::chrono::steady_clock::now();
  for (;;) {
    absl::Status outcome = attempt();
    const auto spent = std::chrono::steady_clock::now() - start;
    if (!absl::IsUnavailable(outcome) || floor<std::chrono::milliseconds>(spent) >= timeout)
      return outcome;
    static_cast<void>(pause.get_future().get_for(std::chrono::milliseconds{50}));
  }
}

absl::Status refusal_in(const member_answers& given) {
  absl::Status refusal;
  for (const auto& [endpoint, answer] : given) {
    if (answer.ok()) return absl::OkStatus();
    const absl::Status& why = answer.status();
    if (!absl::IsUnavailable(why) && !absl::IsDeadlineExceeded(why)) refusal.Update(why);
  }
  return refusal;
}

absl::StatusOr<member_answers> of_one_cluster(
    const member_answers& given, const std::vector<std::string>& servers) {
  member_answers named = of_named_clusters(given, servers);
  const std::string several = several_clusters_in(named);
  if (several.empty()) return named;
  return absl::FailedPreconditionError(several + " Name the servers of one with --connect.");
}

absl::StatusOr<leading_member> find_leader(
    const std::vector<std::string>& servers,
    std::chrono::milliseconds timeout,
    const tls_options& tls,
    const std::string& cluster) {
  // A member that hangs must not delay the operator who wants to replace it.
  const std::chrono::milliseconds hurry = std::min(timeout, std::chrono::milliseconds{1'000});
  for (std::chrono::milliseconds wait = hurry;; wait = timeout) {
    std::string endpoint;
    const auto answers = of_one_cluster(ask_members(servers, wait, tls, cluster), servers);
    if (!answers.ok()) return answers.status();
    const member_answers& given = *answers;
    if (const member_status* const leader = leader_in(given, &endpoint))
      return leading_member{*leader, endpoint_of(*leader, endpoint)};
    if (absl::Status refused = refusal_in(given); !refused.ok()) return refused;
    if (wait == timeout) return absl::UnavailableError(sentences_without_leader(given));
  }
}

}  // namespace atomix::actors
