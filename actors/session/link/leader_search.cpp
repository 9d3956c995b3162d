// SPDX-License-Identifier: Apache-2.0
#include "actors/session/link/leader_search.hpp"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

constexpr std::uint64_t suspect_ms = 1000;  // by then the others have elected another leader
constexpr std::uint64_t retry_ms_min = 10;
constexpr std::uint64_t retry_ms_max = 500;

}  // namespace

leader_search::leader_search(std::vector<net::address> servers, prng& random)
    : servers_(std::move(servers)), random_(random), next_(random.below(servers_.size())) {
  ATOMIX_CHECK(!servers_.empty(), "a session knows at least one server");
}

std::vector<net::address> leader_search::all_servers() const {
  std::vector<net::address> all = servers_;
  for (const auto& [id, address] : members_)
    if (!std::ranges::contains(all, address)) all.push_back(address);
  return all;
}

net::address leader_search::next_server(std::uint64_t now) {
  if (const auto* leader = leader_address(now)) return *leader;
  const std::vector<net::address> all = all_servers();
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto& server = all[next_++ % all.size()];
    const auto suspect = suspects_.find(server);
    if (suspect == suspects_.end() || now >= suspect->second.until_ms) return server;
  }
  return all[next_++ % all.size()];
}

const net::address* leader_search::leader_address(std::uint64_t now) const {
  const auto leader = members_.find(leader_);
  if (leader_.is_none() || leader == members_.end()) return nullptr;
  const auto suspect = suspects_.find(leader->second);
  const bool is_avoided =
      suspect != suspects_.end() && now < suspect->second.until_ms && term_ <= suspect->second.term;
  return is_avoided ? nullptr : &leader->second;
}

// A member has no UUID before it knows the founding to be committed, and none with format 1.
bool leader_search::may_use(const wire::ServerHello& hello, const net::address& dialled) const {
  if (hello.cluster_uuid() == cluster_ || std::ranges::contains(servers_, dialled)) return true;
  const bool lacks_uuid = hello.cluster_uuid().empty() || cluster_.empty();
  return lacks_uuid && members_.contains(node_id{hello.id()});
}

void leader_search::learn_members(
    const wire::ServerHello& hello, node_id sender, const net::address& address) {
  if (!hello.cluster_uuid().empty() && hello.cluster_uuid() != cluster_) {
    cluster_ = hello.cluster_uuid();
    // Terms of another cluster mean nothing here, for example after a restore.
    if (!has_session_ && !planted(bug::client_keeps_old_term)) {
      term_ = {};
      leader_ = {};
    }
  }
  if (hello.members().empty()) return;  // the server knows no configuration yet
  members_.clear();
  for (const auto& m : hello.members())
    if (auto at = net::parse_address(m.address()); at.ok()) members_[node_id{m.id()}] = *at;
  // This address works. The one that the members use may not, for example behind a tunnel.
  if (!sender.is_none()) members_[sender] = address;
}

leader_search::news leader_search::learn_leader(const wire::Leadership& reported) {
  const term_t term{reported.term()};
  const node_id leader{reported.leader()};
  if (term < term_) {
    sometimes(probe::leader_news_outdated);
    return news::outdated;
  }
  if (term == term_ && leader == leader_) return news::unchanged;
  // A candidate's term is lost if its server fails before saving it. A client that remembered such
  // a term would reject all later leaders.
  if (!leader.is_none()) term_ = term;
  leader_ = leader;
  return news::changed;
}

void leader_search::suspect(const net::address& server, std::uint64_t now) {
  suspects_[server] = {now + suspect_ms, term_};
}

std::uint64_t leader_search::on_failure(const net::address& server) {
  const auto leader = members_.find(leader_);
  if (leader != members_.end() && leader->second == server) leader_ = {};
  // Without a session nothing is lost by trying a leader of any term.
  if (!has_session_ && !planted(bug::client_keeps_old_term)) term_ = {};
  // No pause in the first round: the next server may know the leader.
  if (++failures_ <= server_count()) return 0;
  const auto doublings = std::min<std::uint64_t>(failures_ - server_count(), 6);
  return retry_ms_min + random_.below(std::min(retry_ms_max, retry_ms_min << doublings));
}

bool leader_search::on_refusal(const net::address& server) {
  ATOMIX_CHECK(!has_session_, "refusals count only while no session is open");
  refused_by_.insert(server);
  return std::ranges::all_of(servers_, [this](const auto& at) { return refused_by_.contains(at); });
}

bool leader_search::on_rejection(const net::address& server, rejected whose) {
  rejected_by_.insert(server);
  const auto leader = members_.find(leader_);
  if (whose == rejected::client && leader != members_.end() && leader->second == server)
    return true;
  const auto rejecting =
      std::ranges::count_if(servers_, [this](const auto& at) { return rejected_by_.contains(at); });
  // The given servers may be only a few of the members, so most members must fail too.
  return 2 * static_cast<std::size_t>(rejecting) > servers_.size()
         && 2 * rejected_by_.size() > members_.size();
}

void leader_search::on_session_confirmed() {
  rejected_by_.clear();
  has_session_ = true;
  failures_ = 0;
}

void leader_search::on_session_expired() {
  has_session_ = false;
  refused_by_.clear();
}

std::size_t leader_search::server_count() const {
  return std::max(servers_.size(), members_.size());
}

}  // namespace atomix::actors
