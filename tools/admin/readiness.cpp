// SPDX-License-Identifier: Apache-2.0
#include "tools/admin/readiness.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::tools {
namespace {

// A follower does not know by itself how far behind it is.
absl::StatusOr<member_status> status_of_leader(const member_status& own, const tls_options& tls) {
  if (own.role == "leader") return own;
  for (const member_status::peer& peer : own.members) {
    if (peer.name != own.leader) continue;
    auto answer = client::status_of(peer.address, std::chrono::milliseconds{500}, tls);
    if (!answer.ok() || answer->role == "leader") return answer;
  }
  return absl::UnavailableError("there is no leader; a majority must be up");
}

}  // namespace

std::vector<readiness_check> check_readiness(
    const absl::StatusOr<member_status>& own, const tls_options& tls) {
  constexpr std::uint64_t lag_max = 50'000;  // entries: about a second under full load
  std::vector<readiness_check> checks{{"running", std::string(own.status().message())}};
  if (!own.ok()) return checks;
  const bool votes = std::any_of(own->members.begin(), own->members.end(), [&](const auto& m) {
    return m.name == own->name && !m.learns;
  });
  checks.push_back({"voter", votes ? "" : "this member has no vote yet"});
  const auto leader = status_of_leader(*own, tls);
  checks.push_back({"leader", std::string(leader.status().message())});
  if (!leader.ok()) return checks;
  const std::uint64_t lag = leader->commit - std::min(leader->commit, own->applied);
  checks.push_back(
      {"caught_up", lag <= lag_max ? "" : absl::StrCat(lag, " entries are not applied")});
  return checks;
}

}  // namespace atomix::tools
