// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/peer_identity.hpp"

#include "actors/base/escaped_text.hpp"

#include "instrumentation/planted.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>

namespace atomix::actors {
namespace {

// Returns the host of an address; empty for a wildcard or a malformed address.
std::string host_of(const std::string& address) {
  std::string host = net::parse_address(address).value_or(net::address{}).host;
  return host == "0.0.0.0" || host == "::" ? std::string{} : host;
}

}  // namespace

std::optional<std::string> certified_name(
    const replica_setup& setup, const net::transport& network, net::connection_id connection) {
  if (!setup.tls) return std::nullopt;
  std::string principal = network.principal(connection);
  if (principal.empty() && setup.tls == tls_mode::allow) return std::nullopt;
  return principal;
}

bool is_shared_name(const replica_setup& setup, const std::string& principal) {
  return !principal.empty() && principal == setup.shared_name;
}

absl::Status check_dialled(
    const replica_setup& setup,
    const std::optional<std::string>& principal,
    const std::string& name) {
  if (!principal || name.empty() || *principal == name || is_shared_name(setup, *principal))
    return absl::OkStatus();
  return absl::PermissionDeniedError(
      absl::StrCat("the certificate there is that of '", escaped(*principal), "'"));
}

absl::Status check_caller_name(
    const std::string& principal, const peer_hello& hello, const roster& roster) {
  std::string claimed = hello.name;
  for (const known_member& m : roster.members)
    if (m.id == hello.id && m.name != principal) claimed = m.name;
  if (!principal.empty() && claimed == principal) return absl::OkStatus();
  return absl::PermissionDeniedError(
      absl::Substitute(
          "the certificate of '$0' cannot greet as member '$1'",
          escaped(principal),
          escaped(claimed)));
}

absl::Status check_caller_certificate(
    const replica_setup& setup,
    const net::transport& network,
    net::connection_id connection,
    const peer_hello& hello,
    const roster& roster) {
  if (planted(bug::client_certificate_joins)) return absl::OkStatus();
  // A member may be reached at another address than the one that it knows, as behind NAT.
  std::vector<std::string> hosts{host_of(hello.address)};
  for (const known_member& m : roster.members)
    if (m.id == hello.id) hosts.push_back(host_of(m.address));
  for (const member& m : setup.members)
    if (m.name == hello.name) hosts.push_back(m.address.host);
  std::erase(hosts, "");
  if (hosts.empty()) hosts.emplace_back();
  const auto fits = [&](const std::string& host) {
    return network.member_defects(connection, host).empty();
  };
  if (std::ranges::any_of(hosts, fits)) return absl::OkStatus();
  return absl::PermissionDeniedError(
      absl::Substitute(
          "the certificate of '$0' is not that of a member: $1",
          escaped(hello.name),
          escaped(
              absl::StrJoin(network.member_defects(connection, hosts.front()), ", and "),
              sentence_bytes_max)));
}

absl::Status check_non_member(
    const peer_hello& hello, const access_guard& access, const std::string& my_name) {
  const bool knows_rules = !access.term.is_none();
  if (knows_rules && access.rules.is_administrator(hello.name)) return absl::OkStatus();
  if (!hello.is_new) {
    return absl::PermissionDeniedError(
        absl::Substitute(
            "$0 does not know $1 as a member. If it has become one, and this lasts, restart $0 "
            "with the present members in --cluster",
            my_name,
            escaped(hello.name)));
  }
  if (!knows_rules) {
    return absl::UnavailableError(
        absl::StrCat(my_name, " admits new members once it has caught up"));
  }
  return absl::PermissionDeniedError(
      absl::Substitute(
          "'$0' is no member, and only administrators may join: run atomix access allow $0 own "
          "--all",
          escaped(hello.name)));
}

}  // namespace atomix::actors
