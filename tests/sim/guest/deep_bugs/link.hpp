// SPDX-License-Identifier: Apache-2.0
/// \file Messages of three numbers between two nodes, over UDP.
#pragma once

#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <cstdint>
#include <cstdlib>
#include <optional>

namespace deep_bugs {

struct message {
  std::int64_t kind = 0;
  std::int64_t number = 0;
  std::int64_t value = 0;
};

/// Lives as long as its process.
class link {
 public:
  explicit link(const char* other_node)
      : socket_(::socket(AF_INET, SOCK_DGRAM, 0)), other_(find(other_node)) {
    const addrinfo* const own = find(nullptr);
    if (socket_ < 0 || ::bind(socket_, own->ai_addr, own->ai_addrlen) != 0) std::abort();
  }

  void send(const message& sent) const {
    ::sendto(socket_, &sent, sizeof sent, 0, other_->ai_addr, other_->ai_addrlen);
  }
  /// Returns nothing if no message comes in time.
  [[nodiscard]] std::optional<message> receive(int timeout_ms) const {
    pollfd asked{socket_, POLLIN, 0};
    message got;
    if (::poll(&asked, 1, timeout_ms) != 1 || ::recv(socket_, &got, sizeof got, 0) != sizeof got)
      return std::nullopt;
    return got;
  }
  /// Sends a request, and waits for the reply of the same kind and number.
  [[nodiscard]] std::optional<message> ask(const message& request, int timeout_ms) const {
    send(request);
    std::optional<message> reply = receive(timeout_ms);
    while (reply && (reply->kind != request.kind || reply->number != request.number))
      reply = receive(timeout_ms);
    return reply;
  }

 private:
  static const addrinfo* find(const char* node) {
    addrinfo wanted{};
    wanted.ai_flags = AI_PASSIVE;
    wanted.ai_family = AF_INET;
    addrinfo* found = nullptr;
    if (::getaddrinfo(node, "7000", &wanted, &found) != 0) std::abort();
    return found;
  }

  int socket_;
  const addrinfo* other_;
};

}  // namespace deep_bugs
