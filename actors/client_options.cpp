// SPDX-License-Identifier: Apache-2.0
#include "actors/client_options.hpp"

#include "actors/base/name_check.hpp"
#include "actors/runtime/reactor.hpp"

#include "net/address.hpp"
#include "net/tcp/tcp_lookup.hpp"
#include "resources/host/session_table.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>

namespace atomix::actors {

std::function<absl::Status(const std::string&)> listening_check(
    const tls_options& tls, const std::vector<net::address>& servers) {
  if (tls.is_on() && tls.mode != tls_mode::allow) return nullptr;
  return [servers](const std::string& address) {
    const auto is_local = [](const net::address& a) {
      return net::is_loopback(a.host);
    };
    const auto wanted = net::parse_address(address);
    if (!wanted.ok()) return wanted.status();
    if (is_local(*wanted) || !std::ranges::all_of(servers, is_local)) return absl::OkStatus();
    return absl::InvalidArgumentError(
        absl::Substitute(
            "The bus does not listen at $0 without TLS, because whoever reaches that address could "
            "send messages. Listen on loopback, as the cluster does, or use certificates from "
            "atomix cert.",
            address));
  };
}

absl::StatusOr<session_options> session_options_from(const client_options& options) {
  // The most replies that the cluster caches for one session (resources/host/session_table.hpp).
  constexpr std::size_t outstanding_limit = resources::session_limits{}.replies_max;
  session_options out;
  auto servers = net::parse_addresses(absl::StrJoin(options.servers, ","));
  if (!servers.ok()) return servers.status();
  out.servers = std::move(*servers);
  if (auto ok = check_name("cluster", options.cluster); !ok.ok()) return ok;
  out.cluster = options.cluster;
  const auto timeout = options.session_timeout.count();
  if (timeout < 500 || timeout > 3'600'000) {
    return absl::InvalidArgumentError(
        absl::StrCat("a session timeout of ", timeout, " ms is outside of 500 ms to 1 h"));
  }
  out.timeout_ms = static_cast<std::uint64_t>(timeout);
  if (options.outstanding_max < 1 || options.outstanding_max > outstanding_limit) {
    return absl::InvalidArgumentError(
        absl::Substitute(
            "outstanding_max is $0, not within 1 and $1",
            options.outstanding_max,
            outstanding_limit));
  }
  out.outstanding_max = options.outstanding_max;
  if (!options.read_from.empty()) {
    const auto member = net::parse_address(options.read_from);
    if (!member.ok()) {
      return absl::InvalidArgumentError(
          absl::StrCat("the member to read from: ", member.status().message()));
    }
    out.read_from = *member;
  }
  if (options.label.size() > label_bytes_max) {
    return absl::InvalidArgumentError(
        absl::StrCat(
            "a label has at most ", label_bytes_max, " bytes, not ", options.label.size()));
  }
  out.label = options.label.empty() ? default_label() : options.label;
  out.ends_if_rejected = true;
  out.ends_if_refused = options.end_if_refused;
  out.reopen = options.reopen_session;
  out.time_of_day = time_of_day;
  out.check_listening = listening_check(options.tls, out.servers);
  return out;
}

}  // namespace atomix::actors
