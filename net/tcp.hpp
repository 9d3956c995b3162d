// SPDX-License-Identifier: Apache-2.0
/// \file The transport of the real world: TCP on Asio's event loop.
#pragma once

#include "net/transport.hpp"

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>

namespace asio {
class io_context;
}  // namespace asio

namespace atomix::net {

class tls_credentials;

struct tcp_options {
  /// For the look-up of the name and all its addresses together. Too short: distant or busy peers
  /// are never reached; too long: a dead one is noticed late.
  std::chrono::milliseconds connect_timeout{2000};
  /// What may wait for a slow reader before it is cut off. One `send` more than that is held.
  std::size_t send_limit_bytes = 64U << 20U;
  /// How long `close` waits for what was sent to leave.
  std::chrono::milliseconds linger{1000};
  /// How long the other machine may leave unanswered what was sent; after such a silence the kernel
  /// probes whether it is still there; seconds, 0 for never. A process that does not read is no
  /// such case: its machine answers that there is no room.
  std::chrono::seconds keep_alive{10};
  /// The first frame on an accepted connection, a hello, is not larger.
  std::size_t first_frame_bytes_max = 16U << 10U;
  /// Nor are later ones: requests of clients, and entries from other nodes. Too small: a large
  /// command ends its connection each time.
  std::size_t accepted_frame_bytes_max = 16U << 20U;
  /// What all accepted connections together may hold of frames that are not complete. If it is
  /// more, the connection whose frame began first is given up.
  std::size_t unfinished_bytes_max = 256U << 20U;
  /// Null: plain TCP. Its files are watched; a connection is closed when the other side's
  /// certificate is revoked or expires.
  std::shared_ptr<tls_credentials> tls = nullptr;
  /// Hears that the files were read again, or why they cannot be used. May be null.
  std::function<void(const absl::Status&)> on_reload = nullptr;
  /// Runs the writes of a turn when it ends. Null: they are posted to the loop, which costs one
  /// more look at the sockets.
  std::function<void(std::function<void()>)> at_end_of_turn = nullptr;
  /// For the TLS handshake of a client, which may have to wait for a crowd of others. Members do
  /// not, and have `connect_timeout`.
  std::chrono::milliseconds handshake_timeout{60'000};
};

/// TCP over IPv4 and IPv6. Everything happens on the thread that runs `loop`, except that names are
/// looked up in threads of their own; `listen` with a name looks it up at once and may block.
/// A listener on a name is bound to each of its addresses, with the same port.
///
/// Requires: `loop` outlives the transport; the transport is not destroyed by its own handlers.
/// Ensures:  its end closes every connection and listener without a call to a handler.
[[nodiscard]] std::unique_ptr<transport> make_tcp_transport(
    asio::io_context& loop, const tcp_options& options = {});

}  // namespace atomix::net
