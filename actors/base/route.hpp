// SPDX-License-Identifier: Apache-2.0
/// \file The way to a member: its own address, or that of another member which relays to it.
#pragma once

#include "net/address.hpp"

#include <compare>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::wire {
class ClientHello;  // NOLINT(readability-identifier-naming)
}  // namespace atomix::wire

namespace atomix::actors {

struct route {
  route() = default;
  // NOLINTNEXTLINE(google-explicit-constructor): an address is the direct route
  route(net::address dialled, std::string relayed_to = {})
      : server(std::move(dialled)), member(std::move(relayed_to)) {}

  [[nodiscard]] bool is_relayed() const { return !member.empty(); }
  /// "host:port", or "host:port/member".
  [[nodiscard]] std::string to_string() const;
  friend auto operator<=>(const route&, const route&) = default;

  net::address server;
  std::string member;  ///< the name of the member to which `server` relays; empty: none
};

/// Reads what `to_string` writes. Errors: those of `net::parse_address`.
[[nodiscard]] absl::StatusOr<route> parse_route(std::string_view text);

/// Returns the frames with which a client begins a connection on this route.
[[nodiscard]] std::string greeting_on(const route& way, const wire::ClientHello& hello);

}  // namespace atomix::actors
