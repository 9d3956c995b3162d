// SPDX-License-Identifier: Apache-2.0
/// \file Messages between nodes, over UDP.
#pragma once

#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <cstdint>
#include <cstdlib>
#include <optional>

namespace deep_bugs {

/// Null stands for this node. The result lives as long as the process.
inline const addrinfo* address_of(const char* node) {
  addrinfo wanted{};
  wanted.ai_flags = AI_PASSIVE;
  wanted.ai_family = AF_INET;
  addrinfo* found = nullptr;
  if (::getaddrinfo(node, "7000", &wanted, &found) != 0) std::abort();
  return found;
}

/// Lives as long as its process.
template <class Message>
class port {
 public:
  port() : socket_(::socket(AF_INET, SOCK_DGRAM, 0)) {
    const addrinfo* const own = address_of(nullptr);
    if (socket_ < 0 || ::bind(socket_, own->ai_addr, own->ai_addrlen) != 0) std::abort();
  }

  void send(const addrinfo* to, const Message& sent) const {
    ::sendto(socket_, &sent, sizeof sent, 0, to->ai_addr, to->ai_addrlen);
  }
  /// Returns nothing if no message comes in time.
  [[nodiscard]] std::optional<Message> receive(int timeout_ms) const {
    pollfd asked{socket_, POLLIN, 0};
    Message got;
    if (::poll(&asked, 1, timeout_ms) != 1 || ::recv(socket_, &got, sizeof got, 0) != sizeof got)
      return std::nullopt;
    return got;
  }

 private:
  int socket_;
};

struct message {
  std::int64_t kind = 0;
  std::int64_t number = 0;
  std::int64_t value = 0;
};

/// A port that talks to one other node.
class link {
 public:
  explicit link(const char* other_node) : other_(address_of(other_node)) {}

  void send(const message& sent) const { port_.send(other_, sent); }
  [[nodiscard]] std::optional<message> receive(int timeout_ms) const {
    return port_.receive(timeout_ms);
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
  port<message> port_;
  const addrinfo* other_;
};

}  // namespace deep_bugs
