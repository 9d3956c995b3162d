// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/peer_identity.hpp"

#include "actors/base/escaped_text.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::actors {

std::optional<std::string> certified_name(
    const replica_setup& setup, const net::transport& network, net::connection_id connection) {
  if (!setup.tls) return std::nullopt;
  std::string principal = network.principal(connection);
  if (principal.empty() && setup.tls == tls_mode::allow) return std::nullopt;
  return principal;
}

absl::Status check_dialled(const std::optional<std::string>& principal, const std::string& name) {
  if (!principal || name.empty() || *principal == name) return absl::OkStatus();
  return absl::PermissionDeniedError(
      absl::StrCat("the certificate there is that of '", escaped(*principal), "'"));
}

absl::Status check_caller_name(
    const std::string& principal, const peer_hello& hello, const roster& roster) {
  std::string claimed = hello.name;
  for (const known_member& m : roster.members)
    if (m.id == hello.id && m.name != principal) claimed = m.name;
  if (!principal.empty() && claimed == principal) return absl::OkStatus();
  return absl::PermissionDeniedError(absl::StrCat(
      "the certificate of '",
      escaped(principal),
      "' cannot greet as member '",
      escaped(claimed),
      "'"));
}

absl::Status check_non_member(
    const peer_hello& hello, const access_guard& access, const std::string& my_name) {
  const bool knows_rules = !access.term.is_none();
  if (knows_rules && access.rules.is_administrator(hello.name)) return absl::OkStatus();
  if (!hello.is_new) {
    return absl::PermissionDeniedError(absl::StrCat(
        my_name,
        " does not know ",
        escaped(hello.name),
        " as a member. If it has become one, and this lasts, restart ",
        my_name,
        " with the present members in --cluster"));
  }
  if (!knows_rules) {
    return absl::UnavailableError(
        absl::StrCat(my_name, " admits new members once it has caught up"));
  }
  return absl::PermissionDeniedError(absl::StrCat(
      "'",
      escaped(hello.name),
      "' is no member, and only administrators may join: allow it to own the empty prefix"));
}

}  // namespace atomix::actors
