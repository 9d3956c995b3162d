// SPDX-License-Identifier: Apache-2.0
/// \file The messages that an actor gets about a connection, on a client or a server.
#pragma once

#include "actors/base/message_type.hpp"

#include "net/frame.hpp"
#include "net/transport.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/status.h>

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

struct connection_opened {
  net::connection_id connection;
  std::string remote;
  std::string principal = {};  ///< of an accepted connection with TLS
  /// The `RelayedClient` with which an accepted connection has begun, if it has.
  std::optional<net::frame> relayed = {};
};
struct inbound {
  net::connection_id connection;
  std::vector<net::frame> frames;

  [[nodiscard]] std::size_t bytes() const {
    std::size_t sum = 0;
    for (const net::frame& f : frames)
      sum += net::frame_header_bytes + f.payload.size();
    return sum;
  }
};
struct connection_closed {
  net::connection_id connection;
  absl::Status why;
};

/// The current leader, as far as the sender knows.
struct leadership {
  term_t term;
  node_id leader;
};

/// Closes a connection after sending what is queued on it.
using close_connection = std::function<void(net::connection_id)>;

}  // namespace atomix::actors

#define ATOMIX_CONNECTION_MESSAGES(X) X(connection_opened) X(inbound) X(connection_closed)
ATOMIX_CONNECTION_MESSAGES(ATOMIX_DECLARE_MESSAGE)

namespace atomix::actors {

/// Turns the callbacks of a transport into messages to an actor. Holds a weak reference: the actor
/// owns its handler, and users may keep a session longer than the actor system.
template <class Actor>
class forwarding_handler : public net::connection_handler {
 public:
  explicit forwarding_handler(const Actor& to) : to_(caf::actor_cast<caf::weak_actor_ptr>(to)) {}

  void opened(net::connection_id c, const std::string& remote) override {
    forward(connection_opened{c, remote});
  }
  void received(net::connection_id c, std::vector<net::frame> frames) override {
    forward(inbound{c, std::move(frames)});
  }
  void closed(net::connection_id c, const absl::Status& why) override {
    forward(connection_closed{c, why});
  }

 private:
  template <class Message>
  void forward(Message m) {
    if (const auto to = caf::actor_cast<Actor>(to_)) caf::anon_send(to, std::move(m));
  }

  caf::weak_actor_ptr to_;
};

}  // namespace atomix::actors
