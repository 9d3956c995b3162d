// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/ip/address.hpp"

#include <arpa/inet.h>

#include <algorithm>

namespace atomix::guest {

namespace {

constexpr std::string_view prefix_of_v4{"\0\0\0\0\0\0\0\0\0\0\xff\xff", 12};

ip_address address_between(char first, std::size_t last, bool is_v6) {
  std::string bytes(is_v6 ? 16 : 4, '\0');
  bytes.front() = first;
  bytes.back() = static_cast<char>(last);
  return ip_address{bytes};
}

}  // namespace

ip_address::ip_address(std::string_view bytes) {
  std::ranges::copy(prefix_of_v4, bytes_.begin());
  std::ranges::copy_backward(bytes, bytes_.end());
}

std::optional<ip_address> ip_address::parse(const std::string& text) {
  const bool is_v6 = text.contains(':');
  std::string bytes(is_v6 ? 16 : 4, '\0');
  if (::inet_pton(is_v6 ? AF_INET6 : AF_INET, text.c_str(), bytes.data()) != 1) return std::nullopt;
  return ip_address{bytes};
}

ip_address ip_address::loopback(bool is_v6) {
  return address_between(is_v6 ? '\0' : '\x7f', 1, is_v6);
}

ip_address ip_address::any(bool is_v6) {
  return address_between('\0', 0, is_v6);
}

bool ip_address::is_v6() const {
  return !mapped_bytes().starts_with(prefix_of_v4);
}

bool ip_address::is_loopback() const {
  return is_v6() ? *this == loopback(true) : bytes().front() == '\x7f';
}

ip_address ip_address::ending_in(std::size_t last) const {
  ip_address other = *this;
  other.bytes_.back() = static_cast<char>(last);
  return other;
}

std::string ip_address::text() const {
  std::array<char, INET6_ADDRSTRLEN> text{};
  return ::inet_ntop(is_v6() ? AF_INET6 : AF_INET, bytes().data(), text.data(), text.size());
}

}  // namespace atomix::guest
