// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/sockets/route_socket.hpp"

#include "sim/guest/sockets/inbox.hpp"
#include "sim/guest/sockets/interfaces.hpp"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

namespace {

// --- Attributes

std::string attribute(std::uint16_t type, std::string_view value) {
  std::string bytes{bytes_of(rtattr{static_cast<std::uint16_t>(RTA_LENGTH(value.size())), type})};
  bytes += value;
  bytes.resize(RTA_ALIGN(bytes.size()));
  return bytes;
}

// `body` begins with a `Head`. Returns an empty text if the attribute is missing.
template <class Head>
std::string_view attribute_in(std::string_view body, std::uint16_t type) {
  for (std::size_t at = sizeof(Head); at + sizeof(rtattr) <= body.size();) {
    const auto head = plain_from<rtattr>(body.substr(at));
    if (head.rta_len < sizeof head) break;
    if (head.rta_type == type) return body.substr(at + sizeof head, head.rta_len - sizeof head);
    at += RTA_ALIGN(head.rta_len);
  }
  return {};
}

// --- Links and addresses

std::string link_of(const network_interface& one) {
  // These are of linux/if.h, which cannot be included beside net/if.h.
  constexpr unsigned lower_up = 1U << 16U;
  constexpr std::uint8_t state_unknown = 0;
  constexpr std::uint8_t state_up = 6;
  const ifinfomsg head{AF_UNSPEC, 0, one.type(), one.index(), one.flags() | lower_up, 0};
  return std::string{bytes_of(head)} + attribute(IFLA_IFNAME, one.name() + '\0')
         + attribute(IFLA_TXQLEN, bytes_of(network_interface::queue_length))
         + attribute(IFLA_OPERSTATE, bytes_of(one.is_loopback ? state_unknown : state_up))
         + attribute(IFLA_MTU, bytes_of(one.mtu()))
         + attribute(IFLA_ADDRESS, one.hardware_address())
         + attribute(IFLA_BROADCAST, std::string(6, one.is_loopback ? '\0' : '\xff'));
}

std::string link_asked_for(const host_addresses& host, std::string_view body) {
  const int index = plain_from<ifinfomsg>(body).ifi_index;
  const std::string_view name = attribute_in<ifinfomsg>(body, IFLA_IFNAME);
  require(body.size() >= sizeof(ifinfomsg) && (index > 0 || !name.empty()), EINVAL);
  for (const network_interface& each : interfaces_of(host)) {
    if (index > 0 ? each.index() == index : each.name() == name.substr(0, name.find('\0')))
      return link_of(each);
  }
  throw call_error{ENODEV};
}

std::uint8_t family_of(bool is_v6) {
  return is_v6 ? AF_INET6 : AF_INET;
}

std::string address_of(const network_interface& one, bool is_v6) {
  constexpr ifa_cacheinfo forever{UINT32_MAX, UINT32_MAX, 0, 0};
  const std::uint8_t scope = one.is_loopback ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
  const ip_address ip = one.ip(is_v6);
  const auto index = static_cast<unsigned>(one.index());
  const ifaddrmsg head{family_of(is_v6), one.prefix(is_v6), IFA_F_PERMANENT, scope, index};
  return std::string{bytes_of(head)} + attribute(IFA_ADDRESS, ip.bytes())
         + (is_v6 ? "" : attribute(IFA_LOCAL, ip.bytes()) + attribute(IFA_LABEL, one.name() + '\0'))
         + attribute(IFA_CACHEINFO, bytes_of(forever));
}

// --- Routes

struct route_entry {
  ip_address to;
  std::uint8_t prefix = 0;
  network_interface over;
  bool is_local = false;
  bool has_gateway = false;

  [[nodiscard]] std::uint8_t table() const { return is_local ? RT_TABLE_LOCAL : RT_TABLE_MAIN; }
  [[nodiscard]] bool covers(const ip_address& ip) const {
    return ip.is_v6() == to.is_v6() && ip.bytes().starts_with(to.bytes().substr(0, prefix / 8U));
  }
};

// The most general route comes first. Programs find their main interface by its gateway.
std::vector<route_entry> routes_of(const host_addresses& host, bool is_v6) {
  const auto [loopback, outer] = interfaces_of(host);
  const auto network_of = [is_v6](const network_interface& one) {
    std::string bytes{one.ip(is_v6).bytes()};
    std::fill(bytes.begin() + one.prefix(is_v6) / 8, bytes.end(), '\0');
    return ip_address{bytes};
  };
  return {
      {ip_address::any(is_v6), 0, outer, false, true},
      {network_of(outer), outer.prefix(is_v6), outer},
      {outer.ip(is_v6), static_cast<std::uint8_t>(is_v6 ? 128 : 32), outer, true},
      {network_of(loopback), loopback.prefix(is_v6), loopback, true}};
}

rtmsg head_of(const route_entry& one) {
  const bool is_v6 = one.to.is_v6();
  rtmsg head{family_of(is_v6), one.prefix, 0, 0, one.table(), RTPROT_KERNEL, 0, RTN_UNICAST, 0};
  if (one.is_local) head.rtm_type = RTN_LOCAL;
  if (one.has_gateway) head.rtm_protocol = RTPROT_BOOT;
  if (!one.has_gateway && !is_v6) head.rtm_scope = one.is_local ? RT_SCOPE_HOST : RT_SCOPE_LINK;
  return head;
}

std::string record_of(const rtmsg& head, const route_entry& one, const ip_address& source) {
  constexpr std::size_t gateway = 254;
  const bool is_v6 = one.to.is_v6();
  std::string bytes =
      std::string{bytes_of(head)} + attribute(RTA_TABLE, bytes_of(unsigned{head.rtm_table}));
  if (one.prefix != 0) bytes += attribute(RTA_DST, one.to.bytes());
  bytes += attribute(RTA_PREFSRC, source.bytes());
  if (one.has_gateway)
    bytes += attribute(RTA_GATEWAY, one.over.ip(is_v6).ending_in(gateway).bytes());
  return bytes + attribute(RTA_OIF, bytes_of(one.over.index()));
}

std::string route_asked_for(const host_addresses& host, std::string_view body) {
  const int family = plain_from<rtmsg>(body).rtm_family;
  require(family == AF_INET || family == AF_INET6, EOPNOTSUPP);
  require(body.size() >= sizeof(rtmsg), EINVAL);
  std::string bytes{attribute_in<rtmsg>(body, RTA_DST)};
  bytes.resize(family == AF_INET ? 4 : 16);
  ip_address to{bytes};
  if (to.is_any()) to = ip_address::loopback(to.is_v6());
  route_entry best;
  for (const route_entry& each : routes_of(host, to.is_v6()))
    if (each.covers(to)) best = each;
  const ip_address source = best.over.ip(to.is_v6());
  best.to = to;
  best.prefix = static_cast<std::uint8_t>(8 * to.bytes().size());
  best.over.is_loopback = best.is_local;
  rtmsg head = head_of(best);
  // IPv4 answers with an entry of its cache, which does not tell where the route comes from.
  if (!to.is_v6())
    head = {AF_INET, best.prefix, 0, 0, RT_TABLE_MAIN, 0, 0, head.rtm_type, RTM_F_CLONED};
  return record_of(head, best, source);
}

// --- Lists

struct list_filter {
  int family = AF_UNSPEC;
  unsigned index = 0;  // of an interface; 0: all
  unsigned table = 0;  // of routes; 0: all

  [[nodiscard]] bool takes(const network_interface& one, bool is_v6) const {
    return family != family_of(!is_v6) && (index == 0 || std::cmp_equal(index, one.index()));
  }
};

// Without NETLINK_GET_STRICT_CHK, only the family of a request counts.
list_filter filter_in(int type, std::string_view body, bool is_strict) {
  list_filter wanted{plain_from<std::uint8_t>(body)};
  if (is_strict && type == RTM_GETADDR) wanted.index = plain_from<ifaddrmsg>(body).ifa_index;
  if (is_strict && type == RTM_GETROUTE) {
    wanted.index = plain_from<unsigned>(attribute_in<rtmsg>(body, RTA_OIF));
    wanted.table = plain_from<unsigned>(attribute_in<rtmsg>(body, RTA_TABLE));
    if (wanted.table == 0) wanted.table = plain_from<rtmsg>(body).rtm_table;
  }
  return wanted;
}

// A node has no neighbours, rules, queueing disciplines and the like, so their lists are empty.
std::vector<std::string> list_of(const host_addresses& host, int type, const list_filter& wanted) {
  const auto [loopback, outer] = interfaces_of(host);
  if (type == RTM_GETLINK) return {link_of(loopback), link_of(outer)};
  std::vector<std::string> all;
  for (const bool is_v6 : {false, true}) {
    for (const network_interface& each : {loopback, outer})
      if (type == RTM_GETADDR && wanted.takes(each, is_v6)) all.push_back(address_of(each, is_v6));
    for (const route_entry& each : routes_of(host, is_v6)) {
      if (type == RTM_GETROUTE && wanted.takes(each.over, is_v6)
          && (wanted.table == 0 || wanted.table == each.table()))
        all.push_back(record_of(head_of(each), each, each.over.ip(is_v6)));
    }
  }
  return all;
}

// --- The socket

class route_socket final : public socket_file {
 public:
  route_socket(const socket_kind& kind, const host_addresses& host, std::uint32_t free_port)
      : socket_file(kind), host_(host), free_port_(free_port) {}

  // Groups would get news of changes, and there are none.
  void bind(const socket_name& name) override {
    const auto wanted = plain_from<sockaddr_nl>(name.bytes);
    require(name.bytes.size() >= sizeof wanted && wanted.nl_family == AF_NETLINK, EINVAL);
    require(own_.nl_pid == 0 || own_.nl_pid == wanted.nl_pid, EINVAL);
    own_ = {AF_NETLINK, 0, wanted.nl_pid, wanted.nl_groups};
    take_port();
  }
  int connect(const socket_name& /*name*/) override {
    take_port();
    return 0;
  }
  std::optional<socket_message> receive(word /*size*/, bool peeks) override {
    return inbox_.empty() ? std::nullopt : std::optional{inbox_.take_message(peeks)};
  }
  // Errors come as replies. Linux ignores what is no whole request.
  std::optional<word> send(std::string_view bytes, const envelope& /*with*/) override {
    require(!bytes.empty(), ENODATA);
    take_port();
    for (std::size_t at = 0; at + sizeof(nlmsghdr) <= bytes.size();) {
      const std::size_t size = plain_from<nlmsghdr>(bytes.substr(at)).nlmsg_len;
      if (size < sizeof(nlmsghdr) || size > bytes.size() - at) break;
      serve(bytes.substr(at, size));
      at += NLMSG_ALIGN(size);
    }
    return std::ssize(bytes);
  }

  [[nodiscard]] std::string own_name() const override { return std::string{bytes_of(own_)}; }
  [[nodiscard]] std::optional<std::string> peer_name() const override { return name_of_kernel(); }
  [[nodiscard]] int events() const override { return POLLOUT | (inbox_.empty() ? 0 : POLLIN); }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override { return edges_; }

 private:
  [[nodiscard]] static std::string name_of_kernel() {
    return std::string{bytes_of(sockaddr_nl{AF_NETLINK, 0, 0, 0})};
  }
  [[nodiscard]] bool has_option(int name) const { return options().number(SOL_NETLINK, name) != 0; }
  void take_port() {
    if (own_.nl_pid == 0) own_.nl_pid = free_port_;
  }

  [[nodiscard]] std::string message(
      const nlmsghdr& request, int type, int flags, std::string_view body) const {
    const nlmsghdr head{
        static_cast<std::uint32_t>(NLMSG_LENGTH(NLMSG_ALIGN(body.size()))),
        static_cast<std::uint16_t>(type),
        static_cast<std::uint16_t>(flags),
        request.nlmsg_seq,
        own_.nl_pid};
    std::string bytes = std::string{bytes_of(head)}.append(body);
    bytes.resize(head.nlmsg_len);
    return bytes;
  }
  void reply(std::string bytes) {
    inbox_.add({std::move(bytes), {{name_of_kernel()}}});
    ++edges_;
  }
  void acknowledge(std::string_view request, int error) {
    const bool is_capped = error == 0 || has_option(NETLINK_CAP_ACK);
    std::string body{bytes_of(-error)};
    body += is_capped ? request.substr(0, sizeof(nlmsghdr)) : request;
    reply(message(plain_from<nlmsghdr>(request), NLMSG_ERROR, is_capped ? NLM_F_CAPPED : 0, body));
  }

  // Each kind of object has four types of messages: new, delete, get and set.
  void serve(std::string_view request) {
    constexpr int from_get_to_new = RTM_NEWLINK - RTM_GETLINK;
    const auto head = plain_from<nlmsghdr>(request);
    const int type = head.nlmsg_type;
    const std::string_view body = request.substr(sizeof head);
    try {
      if ((head.nlmsg_flags & NLM_F_REQUEST) != 0 && type >= NLMSG_MIN_TYPE && !body.empty()) {
        require(type <= RTM_GETNEXTHOP, EOPNOTSUPP);
        require(type % 4 == RTM_GETLINK % 4, EPERM);
        if ((head.nlmsg_flags & NLM_F_DUMP) != 0) return dump(head, type + from_get_to_new, body);
        require(type == RTM_GETLINK || type == RTM_GETROUTE, EOPNOTSUPP);
        const auto find = type == RTM_GETLINK ? link_asked_for : route_asked_for;
        reply(message(head, type + from_get_to_new, 0, find(host_, body)));
      }
      if ((head.nlmsg_flags & NLM_F_ACK) != 0) acknowledge(request, 0);
    } catch (const call_error& refused) {
      acknowledge(request, refused.number);
    }
  }
  void dump(const nlmsghdr& request, int type_of_records, std::string_view body) {
    const int type = request.nlmsg_type;
    const list_filter wanted = filter_in(type, body, has_option(NETLINK_GET_STRICT_CHK));
    std::string all;
    for (const std::string& each : list_of(host_, type, wanted))
      all += message(request, type_of_records, NLM_F_MULTI, each);
    reply(all + message(request, NLMSG_DONE, NLM_F_MULTI, bytes_of(0)));
  }

  host_addresses host_;
  std::uint32_t free_port_;
  sockaddr_nl own_{AF_NETLINK, 0, 0, 0};
  inbox inbox_;
  std::uint64_t edges_ = 0;
};

}  // namespace

std::shared_ptr<socket_file> make_route_socket(
    const socket_kind& kind, const host_addresses& host, std::uint32_t free_port) {
  return std::make_shared<route_socket>(kind, host, free_port);
}

}  // namespace atomix::guest
