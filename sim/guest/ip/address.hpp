// SPDX-License-Identifier: Apache-2.0
/// \file Addresses of IPv4 and IPv6.
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

/// An address of IPv4 is kept in its mapped form, ::ffff:a.b.c.d.
class ip_address {
 public:
  ip_address() = default;
  /// Takes 4 or 16 bytes, in the order of the network.
  explicit ip_address(std::string_view bytes);
  [[nodiscard]] static std::optional<ip_address> parse(const std::string& text);
  [[nodiscard]] static ip_address loopback(bool is_v6);
  [[nodiscard]] static ip_address any(bool is_v6);

  [[nodiscard]] bool is_v6() const;
  [[nodiscard]] bool is_any() const { return *this == any(is_v6()); }
  [[nodiscard]] bool is_loopback() const;
  /// Returns the address that differs from this one only in its last byte.
  [[nodiscard]] ip_address ending_in(std::size_t last) const;
  /// Returns 4 bytes for IPv4, and else 16.
  [[nodiscard]] std::string_view bytes() const { return mapped_bytes().substr(is_v6() ? 0 : 12); }
  [[nodiscard]] std::string_view mapped_bytes() const { return {bytes_.data(), bytes_.size()}; }
  [[nodiscard]] std::string text() const;

  friend auto operator<=>(const ip_address&, const ip_address&) = default;

 private:
  std::array<char, 16> bytes_{};
};

/// The two addresses of a host.
struct host_addresses {
  ip_address v4;
  ip_address v6;

  [[nodiscard]] const ip_address& of(bool is_v6) const { return is_v6 ? v6 : v4; }
};

struct ip_port {
  ip_address ip;
  std::uint16_t port = 0;

  friend auto operator<=>(const ip_port&, const ip_port&) = default;
};

}  // namespace atomix::guest
