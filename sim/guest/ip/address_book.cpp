// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/ip/address_book.hpp"

#include <algorithm>
#include <utility>

namespace atomix::guest {

address_book::address_book(std::vector<named_host> hosts) : hosts_(std::move(hosts)) {
  for (std::size_t host = 0; host < size(); ++host) {
    for (const std::string& text : hosts_[host].addresses)
      owners_[ip_address::parse(text).value_or(ip_address{})] = host;
  }
  for (const bool is_v6 : {false, true}) {
    give_address(unknown_host, is_v6);
    for (std::size_t host = 0; host < size(); ++host)
      give_address(host, is_v6);
  }
}

// If its default address is taken, a host gets the next one that is free.
void address_book::give_address(std::size_t host, bool is_v6) {
  ip_address& own = is_v6 ? addresses_[host].v6 : addresses_[host].v4;
  const auto fixed = std::ranges::find_if(owners_, [&](const auto& each) {
    return each.second == host && each.first.is_v6() == is_v6;
  });
  if (fixed != owners_.end()) {
    own = fixed->first;
    return;
  }
  const ip_address network = ip_address::parse(is_v6 ? "fd00::" : "10.0.0.0").value_or(own);
  std::size_t last = host + 1;
  while (!owners_.try_emplace(network.ending_in(last), host).second)
    last = last % (unknown_host + 1) + 1;
  own = network.ending_in(last);
}

std::size_t address_book::host_named(const std::string& name) const {
  const auto found = std::ranges::find(hosts_, name, &named_host::name);
  return found == hosts_.end() ? unknown_host : static_cast<std::size_t>(found - hosts_.begin());
}

std::optional<std::size_t> address_book::host_of(const ip_address& ip) const {
  const auto found = owners_.find(ip);
  return found == owners_.end() ? std::nullopt : std::optional{found->second};
}

std::vector<host_line> address_book::lines() const {
  std::vector<host_line> all{
      {ip_address::loopback(false), {"localhost"}},
      {ip_address::loopback(true), {"ip6-localhost"}}};
  for (std::size_t host = 0; host < size(); ++host) {
    const named_host& each = hosts_[host];
    std::vector<std::string> names{each.name};
    names.append_range(each.aliases);
    all.push_back({addresses_of(host).v4, names});
    const auto is_v6 = [](const std::string& text) {
      return text.contains(':');
    };
    if (std::ranges::none_of(each.addresses, is_v6)) names.clear();
    names.push_back(each.name + ".ipv6");
    all.push_back({addresses_of(host).v6, std::move(names)});
  }
  return all;
}

}  // namespace atomix::guest
