// SPDX-License-Identifier: Apache-2.0
/// \file The network interface for datagrams: UDP, or the simulator's. Used on the actors' thread.
#pragma once

#include "net/address.hpp"

#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace atomix::net {

/// A bound port. Destroying it closes it, and its receiver is not called any more.
class datagram_port {
 public:
  datagram_port() = default;
  datagram_port(const datagram_port&) = delete;
  datagram_port& operator=(const datagram_port&) = delete;
  virtual ~datagram_port() = default;

  /// The bound address, with the port that was picked for 0.
  [[nodiscard]] virtual const address& local() const = 0;
  /// Does not wait, and reports no loss. Requires: at most 65,507 bytes.
  virtual void send(const address& to, std::string_view bytes) = 0;
};

/// Opens datagram ports, and must outlive them.
class datagram_transport {
 public:
  /// Is called from the event loop, never from inside a call to the transport or a port.
  using receiver = std::function<void(const address& from, std::string bytes)>;

  datagram_transport() = default;
  datagram_transport(const datagram_transport&) = delete;
  datagram_transport& operator=(const datagram_transport&) = delete;
  virtual ~datagram_transport() = default;

  /// Errors: already_exists – the port is in use; invalid_argument – no address of this host.
  [[nodiscard]] virtual absl::StatusOr<std::unique_ptr<datagram_port>> bind(
      const address& local, receiver on_datagram) = 0;
};

}  // namespace atomix::net
