// SPDX-License-Identifier: Apache-2.0
/// \file The datagrams of the real world: UDP on Asio's event loop.
#pragma once

#include "net/datagrams.hpp"

#include <memory>

namespace atomix_asio {  // the name of our copy of Asio
class io_context;
}  // namespace atomix_asio

namespace atomix::net {

/// UDP over IPv4 and IPv6. `send` looks a name up in a thread of its own, and remembers the answer.
/// `bind` with a name looks it up at once and may block. It binds each of the name's addresses.
///
/// Requires: the transport and its ports are used and destroyed on the thread that runs `loop`.
[[nodiscard]] std::unique_ptr<datagram_transport> make_udp_transport(atomix_asio::io_context& loop);

}  // namespace atomix::net
