// SPDX-License-Identifier: Apache-2.0
/// \file The header of a datagram between a program and the relay.
#pragma once

#include "sim/real/run_addresses.hpp"

#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::sim::real {

/// The largest datagrams have no room for a label, so they travel in two parts.
struct datagram_label {
  enum class piece : std::uint16_t { whole, first, second };
  static constexpr std::size_t part_bytes_max = 65'000;

  // The destination on the way to the relay, and the source on the way from it.
  std::uint16_t host = 0;
  std::uint16_t port = 0;
  piece part = piece::whole;
  std::uint16_t serial = 0;  ///< the same for both parts

  [[nodiscard]] host_port place() const { return {host, port}; }
  void set_place(host_port at) {
    host = static_cast<std::uint16_t>(at.host);
    port = at.port;
  }

  [[nodiscard]] std::string before(std::string_view bytes) const {
    std::string packet(sizeof *this, '\0');
    std::memcpy(packet.data(), this, sizeof *this);
    return packet.append(bytes);
  }

  /// Removes the label from `packet`. Returns nothing if it has no label that names one of `hosts`.
  [[nodiscard]] static std::optional<datagram_label> take(
      std::string& packet, const host_counts& hosts) {
    datagram_label label;
    if (packet.size() < sizeof label) return std::nullopt;
    std::memcpy(&label, packet.data(), sizeof label);
    packet.erase(0, sizeof label);
    return label.host < hosts.all() ? std::optional{label} : std::nullopt;
  }
};

}  // namespace atomix::sim::real
