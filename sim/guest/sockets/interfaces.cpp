// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/sockets/interfaces.hpp"

#include "sim/guest/base/call_error.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/str_format.h>
#include <netinet/in.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <string_view>

namespace atomix::guest {

namespace {

sockaddr socket_address(std::string_view ip) {
  return plain_from<sockaddr>(bytes_of(sockaddr_in{AF_INET, 0, plain_from<in_addr>(ip), {}}));
}

}  // namespace

std::vector<ifreq> list_interfaces(const host_addresses& host) {
  std::vector<ifreq> all;
  for (const network_interface& each : interfaces_of(host))
    all.push_back(ask_interface(host, SIOCGIFADDR, plain_from<ifreq>(each.name())));
  return all;
}

ifreq ask_interface(const host_addresses& host, unsigned request, ifreq question) {
  const auto all = interfaces_of(host);
  question.ifr_name[IFNAMSIZ - 1] = '\0';
  const auto* const one = std::ranges::find_if(all, [&](const network_interface& each) {
    return request == SIOCGIFNAME ? each.index() == question.ifr_ifindex
                                  : each.name() == question.ifr_name;
  });
  require(one != all.end(), ENODEV);
  auto reply = plain_from<ifreq>(one->name());
  if (request == SIOCGIFNAME || request == SIOCGIFINDEX) {
    reply.ifr_ifindex = one->index();
  } else if (request == SIOCGIFFLAGS) {
    reply.ifr_flags = static_cast<short>(one->flags());
  } else if (request == SIOCGIFMTU) {
    reply.ifr_mtu = one->mtu();
  } else if (request == SIOCGIFTXQLEN) {
    reply.ifr_qlen = network_interface::queue_length;
  } else if (request == SIOCGIFHWADDR) {
    reply.ifr_hwaddr.sa_family = one->type();
    std::ranges::copy(one->hardware_address(), reply.ifr_hwaddr.sa_data);
  } else if (request == SIOCGIFNETMASK) {
    reply.ifr_netmask = socket_address(std::string(one->prefix(false) / 8U, '\xff'));
  } else {
    require(request == SIOCGIFADDR || request == SIOCGIFBRDADDR, ENOTTY);
    const ip_address ip = request == SIOCGIFADDR ? one->ip(false) : ip_address::any(false);
    reply.ifr_addr = socket_address(ip.bytes());
  }
  return reply;
}

std::string text_of_v6_addresses(const host_addresses& host) {
  std::string lines;
  for (const network_interface& each : interfaces_of(host)) {
    absl::StrAppendFormat(
        &lines,
        "%s %02x %02x %02x 80 %8s\n",
        absl::BytesToHexString(std::string{each.ip(true).bytes()}),
        each.index(),
        each.prefix(true),
        each.is_loopback ? 0x10 : 0,
        each.name());
  }
  return lines;
}

}  // namespace atomix::guest
