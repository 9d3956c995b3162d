// SPDX-License-Identifier: Apache-2.0
#include "server/admin/readiness.hpp"

#include "actors/admin/member_search.hpp"
#include "actors/admin/server_requests.hpp"
#include "actors/base/escaped_text.hpp"

#include "net/address.hpp"
#include "net/tcp/tcp_lookup.hpp"

#include <absl/strings/str_cat.h>
#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>

#include <algorithm>

namespace atomix::server {
namespace {

constexpr std::chrono::milliseconds leader_timeout{500};

// Returns the status of the member and of its leader. A follower alone does not know its lag.
actors::member_answers with_leader(
    const absl::StatusOr<member_status>& own, const tls_options& tls) {
  actors::member_answers given{{actors::this_server, own}};
  if (!own.ok() || own->leader_id == 0 || own->role == "leader") return given;
  for (const member_status::peer& peer : own->members) {
    if (peer.id != own->leader_id || peer.address.empty()) continue;
    // TCP, TLS and the question take a round trip each.
    const auto timeout =
        leader_timeout + 4 * std::chrono::milliseconds{own->distance.leader_round_trip_ms};
    given.emplace(peer.address, actors::status_of(peer.address, timeout, tls));
  }
  return given;
}

bool is_lookup_failing(const std::string& host) {
  asio::io_context loop;
  auto waiting = asio::make_work_guard(loop);
  bool is_found = false;
  const net::tcp_lookup lookup{host, loop.get_executor(), [&](const net::found_addresses& found) {
                                 is_found = !found.error;
                                 waiting.reset();
                               }};
  loop.run_for(leader_timeout);
  return !is_found;
}

std::string why_no_leader(const actors::member_answers& given, const member_status& own) {
  for (const auto& [endpoint, answer] : given)
    if (!answer.ok()) return std::string(answer.status().message());
  if (!own.trouble.empty()) return actors::escaped(own.trouble, actors::sentence_bytes_max);
  return "there is no leader; a majority must be up, and this member must reach it";
}

void add_findings(const actors::cluster_health& health, std::vector<readiness_check>& checks) {
  using actors::health_issue;
  readiness_check cluster{"cluster", ""};
  readiness_check heard{"heard", ""};
  readiness_check advancing{"advancing", ""};
  std::vector<actors::health_finding> findings = health.notes;
  findings.insert(findings.end(), health.problems.begin(), health.problems.end());
  for (const actors::health_finding& f : findings) {
    if (f.endpoint != actors::this_server && f.issue != health_issue::several_clusters) continue;
    // The member still serves. These issues may hit all members, and then none would be ready.
    if (f.issue == health_issue::slow_disk || f.issue == health_issue::states_differ
        || f.issue == health_issue::damaged)
      continue;
    if (f.issue == health_issue::several_clusters || f.issue == health_issue::not_a_member
        || f.issue == health_issue::duplicate) {
      cluster.failure = f.sentence;
    } else {
      (f.issue == health_issue::cut_off ? heard : advancing).failure = f.sentence;
    }
  }
  checks.insert(checks.end(), {cluster, heard, advancing});
}

}  // namespace

// Whether the member counts as ready while its leader's name cannot be looked up. Open connections
// between members need no DNS, but a question to the leader does. A member that started during the
// outage may hear its leader, and yet cannot answer.
bool readiness::follows_without_dns(const member_status& own) const {
  const auto leader = std::ranges::find(own.members, own.leader_id, &member_status::peer::id);
  if (own.leader_id == 0 || leader == own.members.end() || !leader->active) return false;
  const auto address = net::parse_address(leader->address);
  if (!address.ok() || own.log_lacks_room || last_ == verdict::not_ready) return false;
  const bool has_reached_it =
      last_ == verdict::ready || !net::tcp_lookup::last_known(address->host).empty();
  return has_reached_it && is_lookup_failing(address->host);
}

std::vector<readiness_check> readiness::check(
    const std::function<absl::StatusOr<member_status>()>& own_status, const tls_options& tls) {
  constexpr std::uint64_t lag_max = 50'000;  // entries: about a second under full load
  const examination found =
      watch_.examine([&] { return with_leader(own_status(), tls); }, actors::this_server);
  const absl::StatusOr<member_status>& own = found.answers.at(actors::this_server);
  std::vector<readiness_check> checks{{"running", std::string(own.status().message())}};
  if (!own.ok()) return checks;
  const member_status::peer* const entry = actors::entry_of(*own, *own);
  const bool votes = entry != nullptr && !entry->learns && own->role != "learner";
  const member_kind kind = entry == nullptr ? member_kind::active : entry->kind;
  if (kind == member_kind::active)
    checks.push_back({"voter", votes ? "" : "this member has no vote yet"});
  const member_status* const leader = actors::leader_in(found.answers);
  const bool has_leader = leader != nullptr || follows_without_dns(*own);
  checks.push_back({"leader", has_leader ? "" : why_no_leader(found.answers, *own)});
  if (!has_leader) return checks;
  const std::uint64_t commit = leader == nullptr ? own->commit : leader->commit;
  const std::uint64_t lag = commit - std::min(commit, own->applied);
  const bool has_caught_up = lag <= lag_max || kind == member_kind::reserve;
  checks.push_back(
      {"caught_up", has_caught_up ? "" : absl::StrCat(lag, " entries are not applied")});
  if (leader == nullptr) return checks;
  add_findings(found.health, checks);
  const bool is_ready =
      std::ranges::all_of(checks, [](const auto& each) { return each.failure.empty(); });
  last_ = is_ready ? verdict::ready : verdict::not_ready;
  return checks;
}

}  // namespace atomix::server
