// SPDX-License-Identifier: Apache-2.0
/// \file The control messages of UDP, as ip(7), ipv6(7) and udp(7) describe them.
///
/// A socket of IPv6 uses those of IPv4 for a datagram of IPv4, and IPV6_PKTINFO for both.
#pragma once

#include "sim/guest/sockets/socket_file.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace atomix::guest {

/// Whether the message is modelled for sending. Other sockets than those of UDP ignore it.
[[nodiscard]] bool is_datagram_control(const control_message& one);

struct sending_choices {
  std::optional<ip_address> source = {};
  std::uint8_t traffic_class = 0;
  std::uint8_t hop_limit = 0;
  bool forbids_fragments = false;
  std::size_t segment_size = 0;  ///< not 0: the bytes are cut into datagrams of this size
};

/// The control messages of one call override the socket's options. Throws `call_error`.
[[nodiscard]] sending_choices choices_for_sending(
    const socket_options& options,
    const std::vector<control_message>& controls,
    bool is_socket_v6,
    const ip_address& to);

/// Returns all that a socket can tell about the packet, in the order of Linux.
[[nodiscard]] std::vector<control_message> controls_of(const packet& arrived, bool is_socket_v6);
/// Removes the messages that the options do not ask for.
void keep_wanted_controls(const socket_options& options, std::vector<control_message>& controls);

}  // namespace atomix::guest
