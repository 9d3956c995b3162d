// SPDX-License-Identifier: Apache-2.0
// Questions to NETLINK_ROUTE. Only the answers about loopback are the same on all hosts.
#include <ifaddrs.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if.h>

#include <algorithm>
#include <cstddef>
#include <initializer_list>

#include "tests/sim/guest/programs/sockets.hpp"

// NOLINTBEGIN(clang-analyzer-unix.StdCLibraryFunctions): each error is shown, also EBADF
namespace guest_program {
namespace {

template <class Plain>
Plain plain_at(std::string_view bytes, std::size_t at) {
  Plain object{};
  bytes.copy(reinterpret_cast<char*>(&object), sizeof object, at);
  return object;
}

std::string attribute(std::uint16_t type, const std::string& value) {
  std::string bytes = bytes_of(rtattr{static_cast<std::uint16_t>(RTA_LENGTH(value.size())), type});
  bytes += value;
  bytes.resize(RTA_ALIGN(bytes.size()));
  return bytes;
}

std::string request(std::uint16_t type, int flags, const std::string& body) {
  const auto size = static_cast<std::uint32_t>(NLMSG_LENGTH(body.size()));
  return bytes_of(nlmsghdr{size, type, static_cast<std::uint16_t>(NLM_F_REQUEST | flags), 7, 0})
         + body;
}

std::string link_with(int index) {
  return bytes_of(ifinfomsg{AF_UNSPEC, 0, 0, index, 0, 0});
}

void show_attributes(std::string_view bytes, std::initializer_list<int> types) {
  for (const int type : types) {
    for (std::size_t at = 0; at < bytes.size();) {
      const auto head = plain_at<rtattr>(bytes, at);
      const std::string_view value = bytes.substr(at + sizeof head, head.rta_len - sizeof head);
      if (head.rta_type == type) std::printf(" %d=%s", type, hex_of(value).c_str());
      at += RTA_ALIGN(head.rta_len);
    }
  }
}

void show_message(const nlmsghdr& head, std::string_view body) {
  std::printf("netlink type %d, number %u:", head.nlmsg_type, head.nlmsg_seq);
  if (head.nlmsg_type == RTM_NEWLINK) {
    std::printf(" %s", hex_of(body.substr(0, sizeof(ifinfomsg))).c_str());
    show_attributes(
        body.substr(sizeof(ifinfomsg)),
        {IFLA_IFNAME, IFLA_MTU, IFLA_ADDRESS, IFLA_BROADCAST, IFLA_TXQLEN, IFLA_OPERSTATE});
  } else if (head.nlmsg_type == RTM_NEWADDR) {
    std::printf(" %s", hex_of(body.substr(0, sizeof(ifaddrmsg))).c_str());
    show_attributes(body.substr(sizeof(ifaddrmsg)), {IFA_ADDRESS, IFA_LOCAL, IFA_LABEL});
  } else if (head.nlmsg_type == RTM_NEWROUTE) {
    const auto route = plain_at<rtmsg>(body, 0);
    const std::string head_without_flags = hex_of(body.substr(0, offsetof(rtmsg, rtm_flags)));
    std::printf(" %s %#x", head_without_flags.c_str(), route.rtm_flags & RTM_F_CLONED);
    show_attributes(body.substr(sizeof route), {RTA_DST, RTA_PREFSRC, RTA_OIF});
  } else {
    std::printf(" %d, flags %#x, %zu bytes", plain_at<int>(body, 0), head.nlmsg_flags, body.size());
  }
  std::puts("");
}

// Of a list, it shows the entries that contain `wanted`, and the end.
void ask(int socket, const std::string& requests, const std::string& wanted = "") {
  SHOW(send(socket, requests.data(), requests.size(), 0));
  std::string buffer(1U << 16U, '\0');
  for (long size = 0; (size = recv(socket, buffer.data(), buffer.size(), MSG_DONTWAIT)) > 0;) {
    for (std::string_view rest{buffer.data(), static_cast<std::size_t>(size)}; !rest.empty();) {
      const auto head = plain_at<nlmsghdr>(rest, 0);
      const std::string_view body = rest.substr(sizeof head, head.nlmsg_len - sizeof head);
      if (head.nlmsg_type == NLMSG_DONE || body.contains(wanted)) show_message(head, body);
      rest.remove_prefix(std::min<std::size_t>(NLMSG_ALIGN(head.nlmsg_len), rest.size()));
    }
  }
}

sockaddr_nl netlink_name_of(int socket) {
  sockaddr_nl name{};
  socklen_t size = sizeof name;
  getsockname(socket, reinterpret_cast<sockaddr*>(&name), &size);
  return name;
}

int bind_netlink(int socket, std::uint32_t port, std::uint32_t groups) {
  const sockaddr_nl name{AF_NETLINK, 0, port, groups};
  return bind(socket, reinterpret_cast<const sockaddr*>(&name), sizeof name);
}

void take_ports() {
  const int first = socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
  const int second = socket(AF_NETLINK, SOCK_DGRAM, NETLINK_ROUTE);
  SHOW(socket(AF_NETLINK, SOCK_STREAM, NETLINK_ROUTE));
  SHOW(netlink_name_of(first).nl_pid);
  SHOW(bind_netlink(first, 0, RTMGRP_LINK) + bind_netlink(second, 0, 0));
  SHOW(netlink_name_of(first).nl_groups);
  SHOW(netlink_name_of(first).nl_pid != 0 && static_cast<int>(netlink_name_of(second).nl_pid) < 0);
  SHOW(bind_netlink(second, 5, 0));
  SHOW(set_option(first, IPPROTO_IP, IP_TOS, 1));
  SHOW(close(first) + close(second));
}

void list_loopback() {
  ifaddrs* all = nullptr;
  SHOW(getifaddrs(&all));
  for (const ifaddrs* each = all; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || each->ifa_addr->sa_family != AF_INET) continue;
    const std::string ip = bytes_of(*each->ifa_addr).substr(4, 4);
    if (ip != bytes_of(htonl(INADDR_LOOPBACK))) continue;
    const std::string mask = hex_of(bytes_of(*each->ifa_netmask));
    std::printf("%s %#x %s\n", each->ifa_name, each->ifa_flags, mask.c_str());
  }
  freeifaddrs(all);
}

}  // namespace

void use_netlink() {
  take_ports();
  list_loopback();
  const int one = socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
  const std::string own = bytes_of(htonl(INADDR_LOOPBACK));
  const std::string name = attribute(IFLA_IFNAME, {"lo", 3});
  const std::string routes = bytes_of(rtmsg{AF_INET, 32, 0, 0, 0, 0, 0, 0, 0});
  ask(one, request(RTM_GETLINK, NLM_F_DUMP, link_with(0)), name);
  ask(one, request(RTM_GETLINK, NLM_F_ACK, link_with(1)));
  ask(one, request(RTM_GETLINK, 0, link_with(0) + name) + request(RTM_GETLINK, 0, link_with(0)));
  ask(one, request(RTM_GETLINK, 0, link_with(1'000'000)));
  ask(one, request(RTM_GETADDR, NLM_F_DUMP, {AF_INET}), attribute(IFA_LOCAL, own));
  ask(one, request(RTM_GETROUTE, NLM_F_DUMP, routes), attribute(RTA_DST, {"\x7f\0\0\0", 4}));
  ask(one, request(RTM_GETROUTE, 0, routes + attribute(RTA_DST, own)));
  ask(one, request(1'002, 0, link_with(1)));
  ask(one, request(NLMSG_NOOP, NLM_F_ACK, ""));
  ask(one, "too short");
  for (const int option : {NETLINK_CAP_ACK, NETLINK_GET_STRICT_CHK, NETLINK_EXT_ACK})
    SHOW(set_option(one, SOL_NETLINK, option, 5) + option_of(one, SOL_NETLINK, option));
  ask(one, request(RTM_GETLINK, 0, link_with(1'000'000)));
  SHOW(close(one));
}

}  // namespace guest_program
// NOLINTEND(clang-analyzer-unix.StdCLibraryFunctions)
