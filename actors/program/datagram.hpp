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
  std::string from;   ///< "host:port", for the answer. The host may be a number in place of a name
  std::string bytes;  ///< as they were sent
};

/// A UDP socket: datagrams may be lost, repeated or reordered. It closes when it is destroyed.
class datagram_socket {
 public:
  /// `send` refuses a larger datagram.
  static constexpr std::size_t bytes_max = 65'507;
  /// While more than this has arrived and was not received, further datagrams are lost.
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
  /// The next datagram. A call that is cancelled loses none.
  [[nodiscard]] virtual future<datagram> receive() = 0;
};

}  // namespace atomix
