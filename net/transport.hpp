// SPDX-License-Identifier: Apache-2.0
/// \file The network interface: connections that carry encoded frames between addresses. The real
/// one is TCP (net/tcp.hpp), the simulator's delays, loses, repeats, reorders and cuts.
/// Used on one thread: the one that runs the actors.
#pragma once

#include "net/address.hpp"
#include "net/frame.hpp"

#include "raft/base/queue_level.hpp"
#include "raft/base/strong.hpp"

#include <absl/status/status.h>

#include <chrono>
#include <memory>
#include <string>
#include <vector>

namespace atomix::net {

using connection_id = strong<struct connection_tag>;

/// Part of the error text if this side, and not the other one, has refused the connection.
inline constexpr const char* other_certificate_refused =
    "the certificate of the other side is not accepted";

/// Receives the events of connections. It must outlive the transport's use of it. Calls come from
/// the event loop, never from inside a call to the transport; an implementation only posts messages
/// to actors.
class connection_handler {
 public:
  connection_handler() = default;
  connection_handler(const connection_handler&) = delete;
  connection_handler& operator=(const connection_handler&) = delete;
  virtual ~connection_handler() = default;

  /// A dialled connection is established, or a listener accepted one. `remote` is for messages to
  /// humans.
  virtual void opened(connection_id connection, const std::string& remote) = 0;
  /// Delivers the frames of one read. An empty list means that part of a large frame has arrived,
  /// so the other side is alive.
  virtual void received(connection_id connection, std::vector<frame> frames) = 0;
  /// The connection is gone (or was never made); no call follows. `why` says what happened:
  /// unavailable – refused, reset, closed by the other side, unreachable, name unknown;
  /// deadline_exceeded – no connection in time; resource_exhausted – the other side reads too
  /// slowly; data_loss, unimplemented, invalid_argument – what the frame parser said;
  /// unauthenticated – TLS.
  virtual void closed(connection_id connection, const absl::Status& why) = 0;
  /// A listener has no descriptor left for the next connection, or cannot keep up with the
  /// handshakes. It recovers by itself; `why` names the remedy. Reported once until the condition
  /// has passed.
  virtual void cannot_accept(const absl::Status& why) { static_cast<void>(why); }
};

/// Frames between two ends of a connection may be lost, repeated or reordered (TCP does none of it,
/// the simulator all); they are never altered unnoticed.
class transport {
 public:
  transport() = default;
  transport(const transport&) = delete;
  transport& operator=(const transport&) = delete;
  virtual ~transport() = default;

  /// Accepts connections on `local` until the transport ends. Port 0 picks a free one.
  /// Returns the address bound.
  /// Errors: already_exists – port in use; invalid_argument – no such local address. Both messages
  ///         name a remedy.
  [[nodiscard]] virtual absl::StatusOr<address> listen(
      const address& local, connection_handler& handler) = 0;
  /// Accepts no more connections on an address that `listen` returned. Those that are open stay.
  virtual void stop_listening(const address& bound) { static_cast<void>(bound); }
  /// Starts a connection; the handler's `opened` or `closed` is then called. Names are looked up
  /// each time.
  [[nodiscard]] virtual connection_id dial(const address& remote, connection_handler& handler) = 0;
  /// Looks the name up now, so that `remote` can be dialled later during an outage of the DNS.
  virtual void look_up_ahead(const address& remote) { static_cast<void>(remote); }
  /// Queues encoded frames; they leave in one write at the end of the event loop's turn. If more
  /// than the limit waits for a slow reader the connection is closed. Unknown connections: ignored.
  virtual void send(connection_id connection, std::string frames) = 0;
  /// Like `send`, for frames that end with `tail`. Many connections may share `tail` without a
  /// copy.
  // NOLINTNEXTLINE(performance-unnecessary-value-param): transports keep it.
  virtual void send_shared(connection_id connection, std::string frames, shared_bytes tail) {
    send(connection, std::move(frames.append(tail.view())));
  }
  /// How much of what was sent still waits for the reader; 0 if that is not known.
  [[nodiscard]] virtual std::size_t unsent_bytes(connection_id /*connection*/) const { return 0; }
  /// How long an accepted connection has waited for this side to do its part of the handshake.
  [[nodiscard]] virtual std::chrono::milliseconds time_held_back(
      connection_id /*connection*/) const {
    return {};
  }
  /// Closes the connection once pending data is sent, or after a second. The handler gets no
  /// further calls for it.
  virtual void close(connection_id connection) = 0;
  /// No listener accepts a connection until `resume_accepting`: the operating system keeps new
  /// callers in its queue, and they notice nothing but the delay. One more connection per listener
  /// may still be opened. A transport without such a queue goes on.
  virtual void pause_accepting() {}
  virtual void resume_accepting() {}
  /// The name in the other side's certificate, once a frame has come; empty without TLS.
  [[nodiscard]] virtual std::string principal(connection_id /*connection*/) const { return {}; }
  /// Lists why the other side's certificate is not valid for a member at `host`. Empty if it is
  /// valid, or without TLS. With an empty `host`, only the purposes of the certificate count.
  [[nodiscard]] virtual std::vector<std::string> member_defects(
      connection_id /*connection*/, const std::string& /*host*/) const {
    return {};
  }
  [[nodiscard]] virtual std::vector<queue_level> queues() const { return {}; }
};

}  // namespace atomix::net
