// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/sockets/interfaces.hpp"

#include "sim/guest/ip/address.hpp"
#include "sim/guest/sockets/inbox.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/str_format.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace atomix::guest {

namespace {

struct interface {
  std::size_t host = 0;
  bool is_loopback = false;

  [[nodiscard]] int index() const { return is_loopback ? 1 : 2; }
  [[nodiscard]] std::string name() const { return is_loopback ? "lo" : "eth0"; }
  [[nodiscard]] int mtu() const { return is_loopback ? 65'536 : 1'500; }
  [[nodiscard]] std::uint16_t type() const { return is_loopback ? ARPHRD_LOOPBACK : ARPHRD_ETHER; }
  [[nodiscard]] unsigned flags() const {
    return IFF_UP | IFF_RUNNING | (is_loopback ? unsigned{IFF_LOOPBACK} : 0U);
  }
  [[nodiscard]] ip_address ip(bool is_v6) const {
    return is_loopback ? ip_address::loopback(is_v6) : ip_address::of_host(host, is_v6);
  }
  [[nodiscard]] std::uint8_t prefix(bool is_v6) const {
    return is_v6 ? (is_loopback ? 128 : 64) : (is_loopback ? 8 : 24);
  }
  [[nodiscard]] std::string hardware_address() const {
    return is_loopback ? std::string(6, '\0') : "\x02\x42" + std::string{ip(false).bytes()};
  }
};

std::array<interface, 2> interfaces_of(std::size_t host) {
  return {{{host, true}, {host, false}}};
}

// --- Netlink

std::string attribute(std::uint16_t type, std::string_view value) {
  std::string bytes{bytes_of(rtattr{static_cast<std::uint16_t>(RTA_LENGTH(value.size())), type})};
  bytes += value;
  bytes.resize(RTA_ALIGN(bytes.size()));
  return bytes;
}

std::string link_of(const interface& one) {
  return std::string{bytes_of(ifinfomsg{AF_UNSPEC, 0, one.type(), one.index(), one.flags(), 0})}
         + attribute(IFLA_IFNAME, one.name() + '\0') + attribute(IFLA_MTU, bytes_of(one.mtu()))
         + attribute(IFLA_ADDRESS, one.hardware_address());
}

std::string address_of(const interface& one, std::uint8_t family) {
  const bool is_v6 = family == AF_INET6;
  const std::uint8_t scope = one.is_loopback ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
  const ip_address ip = one.ip(is_v6);
  const ifaddrmsg head{
      family, one.prefix(is_v6), IFA_F_PERMANENT, scope, static_cast<unsigned>(one.index())};
  return std::string{bytes_of(head)} + attribute(IFA_ADDRESS, ip.bytes())
         + (is_v6 ? ""
                  : attribute(IFA_LOCAL, ip.bytes()) + attribute(IFA_LABEL, one.name() + '\0'));
}

std::string default_route_of(const interface& one, std::uint8_t family) {
  const rtmsg head{family, 0, 0, 0, RT_TABLE_MAIN, RTPROT_BOOT, RT_SCOPE_LINK, RTN_UNICAST, 0};
  const ip_address ip = one.ip(family == AF_INET6);
  return std::string{bytes_of(head)} + attribute(RTA_OIF, bytes_of(one.index()))
         + attribute(RTA_PREFSRC, ip.bytes());
}

class route_socket final : public socket_file {
 public:
  route_socket(const socket_kind& kind, std::size_t host) : socket_file(kind), host_(host) {}

  void bind(const socket_name& /*name*/) override {}
  int connect(const socket_name& /*name*/) override { return 0; }
  std::optional<socket_message> receive(word /*size*/, bool peeks) override {
    return inbox_.empty() ? std::nullopt : std::optional{inbox_.take_message(peeks)};
  }
  std::optional<word> send(std::string_view bytes, const envelope& /*with*/) override {
    require(bytes.size() > sizeof(nlmsghdr), EINVAL);
    const auto request = plain_from<nlmsghdr>(bytes);
    const int type = request.nlmsg_type;
    const bool is_list = (request.nlmsg_flags & NLM_F_DUMP) != 0
                         && (type == RTM_GETLINK || type == RTM_GETADDR || type == RTM_GETROUTE);
    require(is_list, EOPNOTSUPP);
    std::string reply;
    for (const std::string& each : records(type, bytes[sizeof request]))
      reply += message(request, type - (RTM_GETLINK - RTM_NEWLINK), each);
    inbox_.add({reply + message(request, NLMSG_DONE, bytes_of(0)), {{name_with(0)}}});
    ++edges_;
    return std::ssize(bytes);
  }

  [[nodiscard]] std::string own_name() const override { return name_with(id()); }
  [[nodiscard]] std::optional<std::string> peer_name() const override { return name_with(0); }
  [[nodiscard]] int events() const override { return POLLOUT | (inbox_.empty() ? 0 : POLLIN); }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override { return edges_; }

 private:
  [[nodiscard]] std::uint32_t id() const { return static_cast<std::uint32_t>(kind().number); }
  [[nodiscard]] static std::string name_with(std::uint32_t id) {
    return std::string{bytes_of(sockaddr_nl{AF_NETLINK, 0, id, 0})};
  }
  [[nodiscard]] std::string message(
      const nlmsghdr& request, int type, std::string_view body) const {
    const nlmsghdr head{
        static_cast<std::uint32_t>(NLMSG_LENGTH(body.size())),
        static_cast<std::uint16_t>(type),
        NLM_F_MULTI,
        request.nlmsg_seq,
        id()};
    return std::string{bytes_of(head)}.append(body);
  }
  [[nodiscard]] std::vector<std::string> records(int type, int wanted_family) const {
    const auto [loopback, other] = interfaces_of(host_);
    if (type == RTM_GETLINK) return {link_of(loopback), link_of(other)};
    std::vector<std::string> all;
    for (const std::uint8_t family : std::array<std::uint8_t, 2>{AF_INET, AF_INET6}) {
      if (wanted_family != AF_UNSPEC && wanted_family != family) continue;
      if (type == RTM_GETADDR) all.push_back(address_of(loopback, family));
      all.push_back((type == RTM_GETADDR ? address_of : default_route_of)(other, family));
    }
    return all;
  }

  std::size_t host_;
  inbox inbox_;
  std::uint64_t edges_ = 0;
};

sockaddr socket_address(std::string_view ip) {
  return plain_from<sockaddr>(bytes_of(sockaddr_in{AF_INET, 0, plain_from<in_addr>(ip), {}}));
}

}  // namespace

std::shared_ptr<socket_file> make_route_socket(const socket_kind& kind, std::size_t host) {
  return std::make_shared<route_socket>(kind, host);
}

// --- ioctl

std::vector<ifreq> list_interfaces(std::size_t host) {
  std::vector<ifreq> all;
  for (const interface& each : interfaces_of(host))
    all.push_back(ask_interface(host, SIOCGIFADDR, plain_from<ifreq>(each.name())));
  return all;
}

ifreq ask_interface(std::size_t host, unsigned request, ifreq question) {
  const auto all = interfaces_of(host);
  question.ifr_name[IFNAMSIZ - 1] = '\0';
  const auto* const one = std::ranges::find_if(all, [&](const interface& each) {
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

std::string text_of_v6_addresses(std::size_t host) {
  std::string lines;
  for (const interface& each : interfaces_of(host)) {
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
