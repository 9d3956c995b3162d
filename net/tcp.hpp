// SPDX-License-Identifier: Apache-2.0
/// \file The transport of the real world: TCP on Asio's event loop.
#pragma once

#include "net/transport.hpp"

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>

namespace atomix_asio {  // the name of our copy of Asio
class io_context;
}  // namespace atomix_asio

namespace atomix::net {

class tls_credentials;

struct tcp_options {
  /// The time for the look-up of the name and all its addresses together. Too short: distant or
  /// busy peers are never reached; too long: a dead one is noticed late.
  std::chrono::milliseconds connect_timeout{2000};
  /// How many bytes may wait for a slow reader before it is disconnected. One more `send` is still
  /// accepted.
  std::size_t send_limit_bytes = 64U << 20U;
  /// How long `close` waits for pending bytes to be sent.
  std::chrono::milliseconds linger{1000};
  /// How long the other host may leave sent data unacknowledged, and how long a connection may
  /// be idle before the kernel probes it; 0: forever. A process that merely does not read is
  /// unaffected, because its kernel still answers.
  std::chrono::seconds keep_alive{10};
  /// The size limit of the first frame on an accepted connection, which is a hello.
  std::size_t first_frame_bytes_max = 16U << 10U;
  /// The size limit of its later frames: requests of clients, and entries from other nodes. Too
  /// small: a large command ends its connection each time.
  std::size_t accepted_frame_bytes_max = 16U << 20U;
  /// The most bytes of incomplete frames that all accepted connections together may hold. Beyond
  /// it, the connection whose frame began first is closed.
  std::size_t unfinished_bytes_max = 256U << 20U;
  /// Null: plain TCP. Its files are watched; a connection is closed when the other side's
  /// certificate is revoked or expires.
  std::shared_ptr<tls_credentials> tls = nullptr;
  /// Is called when the TLS files were reloaded, or with the reason why they cannot be used. May be
  /// null.
  std::function<void(const absl::Status&)> on_reload = nullptr;
  /// Runs the writes of a turn when it ends. Null: they are posted to the loop, which costs one
  /// more poll of the sockets.
  std::function<void(std::function<void()>)> at_end_of_turn = nullptr;
  /// The timeout of a client's TLS handshake, which may queue behind many others. Members do not
  /// queue, and wait twice the `connect_timeout`: a tunnel may still have to connect.
  std::chrono::milliseconds handshake_timeout{60'000};
};

/// TCP over IPv4 and IPv6. Everything happens on the thread that runs `loop`, except that names are
/// looked up in threads of their own; `listen` with a name looks it up at once and may block.
/// A listener on a name is bound to each of its addresses, with the same port.
///
/// Requires: `loop` outlives the transport; the transport is not destroyed by its own handlers.
/// Ensures:  its destruction closes every connection and listener without a call to a handler.
[[nodiscard]] std::unique_ptr<transport> make_tcp_transport(
    atomix_asio::io_context& loop, const tcp_options& options = {});

}  // namespace atomix::net
