// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/peer_identity.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/peers/hello_check.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::actors {

bool counts_as_member(const peers_state& s, net::connection_id connection, const peer_hello& g) {
  const auto is_in = [&g](const auto& members) {
    return std::any_of(
        members.begin(), members.end(), [&g](const auto& m) { return m.name == g.name; });
  };
  if (is_in(s.known.members)) return true;
  // This member's log may be too old to name it. But a list does not let anybody join.
  const auto earlier = s.accepted.find(connection);
  const bool was_one = earlier != s.accepted.end() && earlier->second.is_member;
  return !g.is_new && (was_one || is_in(s.told) || is_in(s.setup.members));
}

absl::Status check_identity(
    const peers_state& s, net::connection_id connection, const peer_hello& g) {
  if (!s.setup.tls) return absl::OkStatus();
  const std::string principal = s.world.network->principal(connection);
  if (principal.empty() && s.setup.tls == tls_mode::allow) return absl::OkStatus();
  std::string claimed = g.name;
  for (const known_member& m : s.known.members)
    if (m.id == g.id && m.name != principal) claimed = m.name;
  if (principal.empty() || claimed != principal) {
    return absl::PermissionDeniedError(absl::StrCat(
        "the certificate of '",
        escaped(principal),
        "' cannot greet as member '",
        escaped(claimed),
        "'"));
  }
  if (was_removed(s.known, g)) return absl::OkStatus();  // it is refused with that reason
  if (counts_as_member(s, connection, g)) return absl::OkStatus();
  const bool knows_rules = !s.access.term.is_none();
  if (knows_rules && s.access.rules.is_administrator(principal)) return absl::OkStatus();
  if (!g.is_new) {
    return absl::PermissionDeniedError(absl::StrCat(
        s.setup.name,
        " does not know ",
        escaped(g.name),
        " as a member. If it has become one, and this lasts, restart ",
        s.setup.name,
        " with the present members in --cluster"));
  }
  if (!knows_rules) {
    return absl::UnavailableError(
        absl::StrCat(s.setup.name, " admits new members once it has caught up"));
  }
  return absl::PermissionDeniedError(absl::StrCat(
      "'",
      escaped(principal),
      "' is no member, and only administrators may join: allow it to own the empty prefix"));
}

absl::Status check_dialled(const peers_state& s, const peer_link& link) {
  if (!s.setup.tls || link.name.empty()) return absl::OkStatus();
  const std::string principal = s.world.network->principal(link.dialled);
  if (principal == link.name || (principal.empty() && s.setup.tls == tls_mode::allow))
    return absl::OkStatus();
  return absl::PermissionDeniedError(
      absl::StrCat("the certificate there is that of '", escaped(principal), "'"));
}

}  // namespace atomix::actors
