// SPDX-License-Identifier: Apache-2.0
/// \file The two network interfaces of a node, `lo` and `eth0`, as `ioctl` and /proc list them.
#pragma once

#include "sim/guest/ip/address.hpp"

#include <net/if.h>
#include <net/if_arp.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace atomix::guest {

struct network_interface {
  static constexpr int count = 2;
  static constexpr int queue_length = 1'000;

  host_addresses host = {};
  bool is_loopback = false;

  [[nodiscard]] int index() const { return is_loopback ? 1 : 2; }
  [[nodiscard]] std::string name() const { return is_loopback ? "lo" : "eth0"; }
  [[nodiscard]] int mtu() const { return is_loopback ? 65'536 : 1'500; }
  [[nodiscard]] std::uint16_t type() const { return is_loopback ? ARPHRD_LOOPBACK : ARPHRD_ETHER; }
  [[nodiscard]] unsigned flags() const {
    return IFF_UP | IFF_RUNNING | (is_loopback ? unsigned{IFF_LOOPBACK} : 0U);
  }
  [[nodiscard]] ip_address ip(bool is_v6) const {
    return is_loopback ? ip_address::loopback(is_v6) : host.of(is_v6);
  }
  [[nodiscard]] std::uint8_t prefix(bool is_v6) const {
    return is_v6 ? (is_loopback ? 128 : 64) : (is_loopback ? 8 : 24);
  }
  [[nodiscard]] std::string hardware_address() const {
    return is_loopback ? std::string(6, '\0') : "\x02\x42" + std::string{ip(false).bytes()};
  }
};

[[nodiscard]] inline std::array<network_interface, network_interface::count> interfaces_of(
    const host_addresses& host) {
  return {{{host, true}, {host, false}}};
}

/// The answer to SIOCGIFCONF.
[[nodiscard]] std::vector<ifreq> list_interfaces(const host_addresses& host);
/// Answers another request of `ioctl` for one interface. Throws `call_error`.
[[nodiscard]] ifreq ask_interface(const host_addresses& host, unsigned request, ifreq question);

/// The text of /proc/net/if_inet6.
[[nodiscard]] std::string text_of_v6_addresses(const host_addresses& host);

}  // namespace atomix::guest
