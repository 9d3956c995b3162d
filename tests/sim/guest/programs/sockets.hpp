// SPDX-License-Identifier: Apache-2.0
// What the programs with sockets share.
#pragma once

#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {

/// Waits for `awaited`, unless that is 0. Returns all events.
inline int events_after(int socket, short awaited) {
  pollfd first{socket, awaited, 0};
  poll(&first, 1, awaited == 0 ? 0 : 5'000);
  pollfd all{socket, POLLIN | POLLOUT | POLLRDHUP, 0};
  poll(&all, 1, 0);
  return all.revents;
}

inline int option_of(int socket, int level, int name) {
  int value = 0;
  socklen_t size = sizeof value;
  return getsockopt(socket, level, name, &value, &size) == 0 ? value : -1;
}

template <class Plain>
std::string bytes_of(const Plain& object) {
  return {reinterpret_cast<const char*>(&object), sizeof object};
}

inline std::string hex_of(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  for (const char each : bytes)
    text += {digits[static_cast<unsigned char>(each) / 16U], digits[each & 15]};
  return text;
}

struct ip_name {
  sockaddr_in6 bytes{};
  socklen_t size = sizeof bytes;

  [[nodiscard]] sockaddr* get() { return reinterpret_cast<sockaddr*>(&bytes); }
  [[nodiscard]] std::string text() const {
    std::array<char, INET6_ADDRSTRLEN> text{};
    const void* const v4 = &bytes.sin6_flowinfo;
    return inet_ntop(
        bytes.sin6_family,
        bytes.sin6_family == AF_INET ? v4 : &bytes.sin6_addr,
        text.data(),
        text.size());
  }
};

inline ip_name name_with(const char* ip, std::uint16_t port = 0) {
  ip_name name{{AF_INET6, port, 0, {}, 0}};
  if (inet_pton(AF_INET, ip, &name.bytes.sin6_flowinfo) == 1) name.bytes.sin6_family = AF_INET;
  inet_pton(AF_INET6, ip, &name.bytes.sin6_addr);
  return name;
}

inline ip_name name_of(int socket) {
  ip_name name;
  getsockname(socket, name.get(), &name.size);
  return name;
}

inline int connect_to(int socket, ip_name name) {
  // NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): each error is shown, also EBADF
  return connect(socket, name.get(), name.size);
}

inline int bind_to(int socket, ip_name name) {
  // NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): each error is shown, also EBADF
  return bind(socket, name.get(), name.size);
}

inline int bound_socket(int type, const char* ip = "127.0.0.1") {
  const int made = socket(name_with(ip).bytes.sin6_family, type, 0);
  bind_to(made, name_with(ip));
  return made;
}

inline int set_option(int socket, int level, int name, int value) {
  return setsockopt(socket, level, name, &value, sizeof value);
}

/// The options and control messages of UDP, for one version of IP, on loopback.
void use_datagram_options(bool is_v6);
void use_netlink();

}  // namespace guest_program
