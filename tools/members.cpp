// SPDX-License-Identifier: Apache-2.0
#include "tools/members.hpp"

#include <algorithm>
#include <future>
#include <set>
#include <thread>
#include <utility>

#include "tools/quantities.hpp"

namespace atomix::tools {
namespace {

// Asks all `endpoints` at once, so that a dead one costs its time-out only once.
void ask(
    const std::vector<std::string>& endpoints,
    std::chrono::milliseconds patience,
    const tls_options& tls,
    member_answers& into) {
  std::map<std::string, std::future<absl::StatusOr<member_status>>> pending;
  for (const std::string& endpoint : endpoints) {
    if (into.contains(endpoint)) continue;
    pending.emplace(endpoint, std::async(std::launch::async, [endpoint, patience, &tls] {
                      return client::status_of(endpoint, patience, tls);
                    }));
  }
  for (auto& [endpoint, answer] : pending)
    into.emplace(endpoint, answer.get());
}

using member_id = std::pair<std::string, std::string>;  // names of the cluster and of the member

// By endpoint, who is there as far as the others know.
std::map<std::string, member_id> members_named_in(const member_answers& given) {
  std::map<std::string, member_id> found;
  for (const auto& [endpoint, answer] : given) {
    if (!answer.ok()) continue;
    for (const member_status::peer& peer : answer->members)
      found.emplace(peer.address, member_id{answer->cluster, peer.name});
  }
  return found;
}

std::set<member_id> members_that_answered(const member_answers& given) {
  std::set<member_id> found;
  for (const auto& [endpoint, answer] : given)
    if (answer.ok()) found.emplace(answer->cluster, answer->name);
  return found;
}

// Others may know a member by an address that does not lead to it from here, as behind port
// mapping. It is asked there only if it has not answered elsewhere.
std::vector<std::string> endpoints_of_the_rest(const member_answers& given) {
  const std::set<member_id> heard = members_that_answered(given);
  std::vector<std::string> rest;
  for (const auto& [endpoint, member] : members_named_in(given))
    if (!heard.contains(member)) rest.push_back(endpoint);
  return rest;
}

// One answer of each member, and the silence of those that answered nowhere.
member_answers one_of_each(member_answers given) {
  const std::map<std::string, member_id> known = members_named_in(given);
  const std::set<member_id> heard = members_that_answered(given);
  std::set<member_id> listed;
  std::erase_if(given, [&](const auto& each) {
    const auto& [endpoint, answer] = each;
    if (answer.ok()) return !listed.emplace(answer->cluster, answer->name).second;
    const auto who = known.find(endpoint);
    return who != known.end() && heard.contains(who->second);
  });
  return given;
}

}  // namespace

member_answers ask_members(
    const std::string& servers, std::chrono::milliseconds patience, const tls_options& tls) {
  member_answers given;
  ask(split_list(servers), patience, tls, given);
  ask(endpoints_of_the_rest(given), patience, tls, given);
  return one_of_each(std::move(given));
}

const member_status* leader_in(const member_answers& given, std::string* endpoint) {
  const member_status* found = nullptr;
  for (const auto& [asked, answer] : given) {
    if (!answer.ok() || answer->role != "leader") continue;
    if (found != nullptr && answer->term <= found->term) continue;
    found = &*answer;
    if (endpoint != nullptr) *endpoint = asked;
  }
  return found;
}

field::datum lag_of(const std::string& name, const member_status* leader) {
  if (leader == nullptr) return {};
  if (leader->name == name) return std::uint64_t{0};
  for (const member_status::peer& peer : leader->members)
    if (peer.name == name) return leader->last - std::min(leader->last, peer.match);
  return {};
}

absl::Status retry_for(
    std::chrono::milliseconds patience, const std::function<absl::Status()>& attempt) {
  const auto deadline = std::chrono::steady_clock::now() + patience;
  for (;;) {
    absl::Status outcome = attempt();
    if (!absl::IsUnavailable(outcome) || std::chrono::steady_clock::now() >= deadline)
      return outcome;
    std::this_thread::sleep_for(std::chrono::milliseconds{50});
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

absl::StatusOr<leading_member> find_leader(
    const std::string& servers, std::chrono::milliseconds patience, const tls_options& tls) {
  // Who hangs must not hold up the operator who wants to replace it.
  const std::chrono::milliseconds hurry = std::min(patience, std::chrono::milliseconds{1'000});
  for (const std::chrono::milliseconds wait : {hurry, patience}) {
    std::string endpoint;
    const member_answers given = ask_members(servers, wait, tls);
    if (const member_status* const leader = leader_in(given, &endpoint))
      return leading_member{*leader, endpoint};
    if (absl::Status refused = refusal_in(given); !refused.ok()) return refused;
    if (wait == patience) break;
  }
  return absl::UnavailableError(
      "No member leads, as far as the members that answered know. A majority must be up.");
}

}  // namespace atomix::tools
