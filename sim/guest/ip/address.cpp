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

ip_address ip_address::of_host(std::size_t host, bool is_v6) {
  return address_between(is_v6 ? '\xfd' : '\x0a', host + 1, is_v6);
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

std::optional<std::size_t> ip_address::host() const {
  const std::size_t number = static_cast<unsigned char>(bytes_.back());
  if (number == 0 || *this != of_host(number - 1, is_v6())) return std::nullopt;
  return number - 1;
}

std::string ip_address::text() const {
  std::array<char, INET6_ADDRSTRLEN> text{};
  return ::inet_ntop(is_v6() ? AF_INET6 : AF_INET, bytes().data(), text.data(), text.size());
}

}  // namespace atomix::guest
