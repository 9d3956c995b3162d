// SPDX-License-Identifier: Apache-2.0
/// \file What travels between the sockets of guests.
#pragma once

#include "sim/guest/base/call_error.hpp"
#include "sim/guest/ip/address.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace atomix::guest {

enum class packet_kind : std::uint8_t {
  connect,  ///< SYN
  accept,   ///< SYN and ACK
  data,
  reset,
  datagram,
  unreachable,  ///< no socket has taken a datagram; it has the first bytes of that
};

inline constexpr std::uint8_t usual_hop_limit = 64;

struct packet {
  packet_kind kind = packet_kind::data;
  ip_port from;
  ip_port to;
  /// Tells a connection from earlier ones between the same ports, as TCP's first numbers do.
  std::uint64_t connection = 0;
  std::string bytes = {};

  // Places in a stream count from 0. Its end takes one place.
  word offset = 0;
  bool is_last = false;   ///< FIN
  bool is_probe = false;  ///< it wants an answer
  word acknowledged = 0;  ///< the sender has received all before this place
  word limit = 0;         ///< the sender has room up to this place

  // The IP header of a datagram. No router changes it.
  std::uint8_t traffic_class = 0;  ///< TOS, with the bits of ECN
  std::uint8_t hop_limit = usual_hop_limit;

  [[nodiscard]] word end() const { return offset + std::ssize(bytes) + (is_last ? 1 : 0); }
  [[nodiscard]] packet answer(packet_kind with) const { return {with, to, from, connection}; }
};

using packet_sink = std::function<void(const packet&)>;

}  // namespace atomix::guest
