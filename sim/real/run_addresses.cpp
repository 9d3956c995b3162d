// SPDX-License-Identifier: Apache-2.0
#include "sim/real/run_addresses.hpp"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim::real {

std::string run_addresses::subnet() const {
  return absl::StrCat("127.", door_ / 256, ".", door_ % 256, ".");
}

net::address run_addresses::relay() const {
  return {subnet() + "254", door_};
}

net::address run_addresses::number_of(host_port at) const {
  return {absl::StrCat(subnet(), at.host + 1), at.port};
}

net::address run_addresses::name_of(host_port at) const {
  return {hosts_.name_of(at.host), at.port};
}

std::optional<host_id> run_addresses::host_numbered(const std::string& number) const {
  const std::string start = subnet();
  host_id last = 0;
  if (!number.starts_with(start) || !absl::SimpleAtoi(number.substr(start.size()), &last))
    return std::nullopt;
  return last >= 1 && last <= hosts_.all() ? std::optional{last - 1} : std::nullopt;
}

std::optional<host_id> run_addresses::host_named(const std::string& name) const {
  for (host_id each = 0; each < hosts_.all(); ++each)
    if (hosts_.name_of(each) == name) return each;
  return std::nullopt;
}

// A fixed port could belong to a server of this host that listens on all its addresses.
node_address run_addresses::of_program(
    host_id host, const std::string& role, std::size_t position) const {
  const auto port = static_cast<std::uint16_t>(door_ - position);
  return {hosts_.name_of(host), role, name_of({host, port}).to_string()};
}

absl::StatusOr<net::address> host_routes::to_bind(const net::address& local) const {
  const std::string name = all_.hosts().name_of(self_);
  if (local.host == name || is_wildcard(local) || (is_node() && is_loopback(local)))
    return all_.number_of({self_, local.port});
  if (!is_node()) return local;
  return absl::InvalidArgumentError(
      local.to_string() + " is no address of " + name + ": use context::self().address");
}

std::optional<host_port> host_routes::route_to(const net::address& remote) const {
  if (const auto front = std::ranges::find(fronts_, remote); front != fronts_.end())
    return host_port{static_cast<host_id>(front - fronts_.begin()), 0};
  if (remote.port == 0) return std::nullopt;
  if (is_wildcard(remote) || (is_node() && is_loopback(remote)))
    return host_port{self_, remote.port};
  const std::optional<host_id> named = all_.host_named(remote.host);
  if (!named) return std::nullopt;
  return host_port{*named, remote.port};
}

}  // namespace atomix::sim::real
