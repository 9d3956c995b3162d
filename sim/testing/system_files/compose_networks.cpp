// SPDX-License-Identifier: Apache-2.0
// The keys of a Compose service that give it names and addresses. All networks are joined into one.
#include "sim/guest/ip/address.hpp"
#include "sim/testing/system_files/compose_project.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

toml::array array_of(const std::vector<std::string>& texts) {
  toml::array all;
  for (const std::string& each : texts)
    if (!each.empty()) all.push_back(each);
  return all;
}

std::vector<std::string> names_of_replicas(const std::string& name, const compose_value& service) {
  if (replicas_of(service) == 1) return {name};
  std::vector<std::string> all;
  for (std::int64_t i = 1; i <= replicas_of(service); ++i)
    all.push_back(absl::StrCat(name, "-", i));
  return all;
}

std::string host_name_of(const compose_value& service) {
  const std::string domain = service["domainname"].text();
  const std::string host = service["hostname"].text();
  return host.empty() || domain.empty() ? "" : host + "." + domain;
}

// Docker also knows each name with that of a network behind it.
std::vector<std::string> aliases_of(
    const compose_project& project, const std::string& name, const compose_value& service) {
  std::vector<std::string> all{name, service["container_name"].text(), host_name_of(service)};
  const std::string whole = project.all["name"].text();
  if (!whole.empty() && replicas_of(service) == 1 && !service["container_name"].is_given())
    all.push_back(absl::StrCat(whole, "-", name, "-1"));
  for (const auto& [network, settings] : service["networks"].entries()) {
    all.append_range(settings["aliases"].texts());
    if (const std::string own = project.all["networks"][network]["name"].text(); !own.empty())
      all.push_back(absl::StrCat(name, ".", own));
  }
  for (const auto& [other_name, other] : project.services) {
    for (const std::string& link : other["links"].texts()) {
      const std::pair<std::string, std::string> ends = absl::StrSplit(link, ':');
      if (ends.first == name) all.push_back(ends.second);
    }
  }
  return all;
}

std::vector<std::string> fixed_addresses_of(const compose_value& service) {
  std::vector<std::string> all;
  for (const auto& [network, settings] : service["networks"].entries()) {
    for (const char* key : {"ipv4_address", "ipv6_address"})
      if (settings[key].is_given()) all.push_back(settings[key].text());
  }
  return all;
}

std::optional<ip_address> subnet_of(const compose_project& project, const compose_value& service) {
  for (const auto& [network, settings] : service["networks"].entries()) {
    for (const compose_value& each : project.all["networks"][network]["ipam"]["config"].items()) {
      const std::string subnet = each["subnet"].text();
      const auto first = ip_address::parse(subnet.substr(0, subnet.find('/')));
      if (first && !first->is_v6()) return first;
    }
  }
  return std::nullopt;
}

// Programs may admit only their own subnet. Its first address is that of the gateway.
std::string take_address_in(const ip_address& subnet, std::set<std::string>& taken) {
  constexpr std::size_t last = 253;
  for (std::size_t end = static_cast<unsigned char>(subnet.bytes().back()) + 2U; end <= last; ++end)
    if (taken.insert(subnet.ending_in(end).text()).second) return subnet.ending_in(end).text();
  return {};
}

}  // namespace

void add_names_and_addresses(const compose_project& project, toml::table& roles) {
  std::set<std::string> taken;
  for (const auto& [name, service] : project.services)
    taken.insert_range(fixed_addresses_of(service));
  for (const auto& [name, service] : project.services) {
    toml::table& role = *roles[name].as_table();
    role.insert("names", array_of(names_of_replicas(name, service)));
    role.insert("hostname", service["hostname"].text());
    role.insert("aliases", array_of(aliases_of(project, name, service)));
    std::vector<std::string> addresses = fixed_addresses_of(service);
    const bool has_v4 =
        std::ranges::any_of(addresses, [](const auto& each) { return !each.contains(':'); });
    const std::optional<ip_address> subnet = subnet_of(project, service);
    if (subnet && !has_v4 && replicas_of(service) == 1)
      addresses.push_back(take_address_in(*subnet, taken));
    role.insert("addresses", array_of(addresses));
  }
}

}  // namespace atomix::guest
