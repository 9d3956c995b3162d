// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/sockets/datagram_controls.hpp"

#include "sim/guest/sockets/interfaces.hpp"

#include <netinet/in.h>
#include <netinet/udp.h>

#include <algorithm>
#include <string>

namespace atomix::guest {

namespace {

struct header_control {
  int level = 0;
  int type = 0;
  int option = 0;  // that asks for it
};

// These go both ways.
constexpr header_control header_controls[] = {
    {IPPROTO_IP, IP_PKTINFO, IP_PKTINFO},
    {IPPROTO_IP, IP_TTL, IP_RECVTTL},
    {IPPROTO_IP, IP_TOS, IP_RECVTOS},
    {IPPROTO_IPV6, IPV6_PKTINFO, IPV6_RECVPKTINFO},
    {IPPROTO_IPV6, IPV6_HOPLIMIT, IPV6_RECVHOPLIMIT},
    {IPPROTO_IPV6, IPV6_TCLASS, IPV6_RECVTCLASS}};

const header_control* find_header_control(const control_message& one) {
  const auto* const found = std::ranges::find_if(header_controls, [&one](const auto& each) {
    return each.level == one.level && each.type == one.type;
  });
  return found == std::end(header_controls) ? nullptr : found;
}

template <class Plain>
Plain value_in(const control_message& one) {
  require(one.bytes.size() == sizeof(Plain), EINVAL);
  return plain_from<Plain>(one.bytes);
}

// Returns the number as a byte, so -1 becomes 255.
std::uint8_t byte_in(const control_message& one, int least) {
  const int number = value_in<int>(one);
  require(number >= least && number <= UINT8_MAX, EINVAL);
  return static_cast<std::uint8_t>(number);
}

void choose_source(std::string_view bytes, unsigned interface_index, sending_choices& how) {
  require(interface_index <= network_interface::count, ENODEV);
  if (const ip_address source{bytes}; !source.is_any()) how.source = source;
}

void heed_control_of_v4(const control_message& one, sending_choices& how) {
  if (one.type == IP_PKTINFO) {
    const auto info = value_in<in_pktinfo>(one);
    choose_source(bytes_of(info.ipi_spec_dst), static_cast<unsigned>(info.ipi_ifindex), how);
  } else if (one.type == IP_TTL) {
    how.hop_limit = byte_in(one, 1);
  } else {
    how.traffic_class = one.bytes.size() == 1 ? value_in<std::uint8_t>(one) : byte_in(one, 0);
  }
}

void heed_control_of_v6(const control_message& one, bool to_v6, sending_choices& how) {
  if (one.type == IPV6_PKTINFO) {
    require(one.bytes.size() >= sizeof(in6_pktinfo), EINVAL);
    const auto info = plain_from<in6_pktinfo>(one.bytes);
    require(ip_address{bytes_of(info.ipi6_addr)}.is_v6() == to_v6, EINVAL);
    choose_source(bytes_of(info.ipi6_addr), info.ipi6_ifindex, how);
  } else if (!to_v6) {
    return;
  } else if (one.type == IPV6_DONTFRAG) {
    const int is_on = value_in<int>(one);
    require(is_on == 0 || is_on == 1, EINVAL);
    how.forbids_fragments = is_on == 1;
  } else if (const std::uint8_t byte = byte_in(one, -1); value_in<int>(one) != -1) {
    (one.type == IPV6_TCLASS ? how.traffic_class : how.hop_limit) = byte;
  }
}

template <class Plain>
control_message control_with(int level, int type, const Plain& value) {
  return {level, type, std::string{bytes_of(value)}};
}

}  // namespace

bool is_datagram_control(const control_message& one) {
  return find_header_control(one) != nullptr
         || (one.level == IPPROTO_IPV6 && one.type == IPV6_DONTFRAG)
         || (one.level == IPPROTO_UDP && one.type == UDP_SEGMENT);
}

sending_choices choices_for_sending(
    const socket_options& options,
    const std::vector<control_message>& controls,
    bool is_socket_v6,
    const ip_address& to) {
  const auto option = [&](int of_v4, int of_v6) {
    return static_cast<std::uint8_t>(
        to.is_v6() ? options.number(IPPROTO_IPV6, of_v6) : options.number(IPPROTO_IP, of_v4));
  };
  sending_choices how{
      .traffic_class = option(IP_TOS, IPV6_TCLASS),
      .hop_limit = option(IP_TTL, IPV6_UNICAST_HOPS),
      .forbids_fragments = to.is_v6() && options.number(IPPROTO_IPV6, IPV6_DONTFRAG) != 0,
      .segment_size = to_size(options.number(IPPROTO_UDP, UDP_SEGMENT))};
  for (const control_message& one : controls) {
    if (one.level == IPPROTO_UDP) how.segment_size = value_in<std::uint16_t>(one);
    if (one.level == IPPROTO_IP && !to.is_v6()) heed_control_of_v4(one, how);
    if (one.level == IPPROTO_IPV6 && is_socket_v6) heed_control_of_v6(one, to.is_v6(), how);
  }
  // The modes have the same numbers in both versions.
  const int mode = option(IP_MTU_DISCOVER, IPV6_MTU_DISCOVER);
  if (mode >= IP_PMTUDISC_DO && mode != IP_PMTUDISC_OMIT) how.forbids_fragments = true;
  return how;
}

// The interface is the one with the address, also if the packet has not left its host.
std::vector<control_message> controls_of(const packet& arrived, bool is_socket_v6) {
  const ip_address& to = arrived.to.ip;
  const int index = network_interface{.is_loopback = to.is_loopback()}.index();
  std::vector<control_message> all;
  if (is_socket_v6) {
    const in6_pktinfo info{plain_from<in6_addr>(to.mapped_bytes()), static_cast<unsigned>(index)};
    all.push_back(control_with(IPPROTO_IPV6, IPV6_PKTINFO, info));
  }
  if (to.is_v6()) {
    all.push_back(control_with(IPPROTO_IPV6, IPV6_HOPLIMIT, int{arrived.hop_limit}));
    all.push_back(control_with(IPPROTO_IPV6, IPV6_TCLASS, int{arrived.traffic_class}));
  } else {
    const auto own = plain_from<in_addr>(to.bytes());
    all.push_back(control_with(IPPROTO_IP, IP_PKTINFO, in_pktinfo{index, own, own}));
    all.push_back(control_with(IPPROTO_IP, IP_TTL, int{arrived.hop_limit}));
    all.push_back(control_with(IPPROTO_IP, IP_TOS, arrived.traffic_class));
  }
  return all;
}

void keep_wanted_controls(const socket_options& options, std::vector<control_message>& controls) {
  std::erase_if(controls, [&options](const control_message& one) {
    const header_control* const known = find_header_control(one);
    return known != nullptr && options.number(known->level, known->option) == 0;
  });
}

}  // namespace atomix::guest
