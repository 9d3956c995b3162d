// SPDX-License-Identifier: Apache-2.0
/// \file The addresses of a run. The host at position N, from 1, has 10.0.0.N and fd00::N.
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
  /// `host` counts from 0.
  [[nodiscard]] static ip_address of_host(std::size_t host, bool is_v6);
  [[nodiscard]] static ip_address loopback(bool is_v6);
  [[nodiscard]] static ip_address any(bool is_v6);

  [[nodiscard]] bool is_v6() const;
  [[nodiscard]] bool is_any() const { return *this == any(is_v6()); }
  [[nodiscard]] bool is_loopback() const;
  /// The inverse of `of_host`.
  [[nodiscard]] std::optional<std::size_t> host() const;
  /// Returns 4 bytes for IPv4, and else 16.
  [[nodiscard]] std::string_view bytes() const { return mapped_bytes().substr(is_v6() ? 0 : 12); }
  [[nodiscard]] std::string_view mapped_bytes() const { return {bytes_.data(), bytes_.size()}; }
  [[nodiscard]] std::string text() const;

  friend auto operator<=>(const ip_address&, const ip_address&) = default;

 private:
  std::array<char, 16> bytes_{};
};

struct ip_port {
  ip_address ip;
  std::uint16_t port = 0;

  friend auto operator<=>(const ip_port&, const ip_port&) = default;
};

}  // namespace atomix::guest
