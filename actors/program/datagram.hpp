// SPDX-License-Identifier: Apache-2.0
/// \file Datagrams between programs: see `context::open_datagrams`.
#pragma once

#include "resources/handle/future.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace atomix {

/// A datagram that has arrived.
struct datagram {
  std::string from;   ///< the sender's "host:port", for replies; the host may be an IP address
  std::string bytes;  ///< as they were sent
};

/// A UDP socket: datagrams may be lost, repeated or reordered. It closes when it is destroyed.
class datagram_socket {
 public:
  /// `send` refuses a larger datagram.
  static constexpr std::size_t bytes_max = 65'507;
  /// Further datagrams are dropped while more than this many bytes are unread.
  static constexpr std::size_t unread_bytes_max = 1U << 20U;

  datagram_socket() = default;
  datagram_socket(const datagram_socket&) = delete;
  datagram_socket& operator=(const datagram_socket&) = delete;
  virtual ~datagram_socket() = default;

  /// "host:port", with the port that was picked for 0.
  [[nodiscard]] virtual std::string address() const = 0;
  /// Sends to "host:port", and does not wait. Ok does not mean that the datagram arrives.
  /// Errors: invalid_argument – `to` is no address, or `bytes` is too large.
  [[nodiscard]] virtual absl::Status send(std::string_view to, std::string_view bytes) = 0;
  /// Returns the next datagram. Cancelling the call loses no datagram.
  [[nodiscard]] virtual future<datagram> receive() = 0;
};

}  // namespace atomix
