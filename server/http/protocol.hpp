// SPDX-License-Identifier: Apache-2.0
/// \file HTTP/1.1 and HTTP/2 for one connection: from bytes to exchanges, and back. They have no
/// socket.
#pragma once

#include "server/http/exchange.hpp"
#include "server/http/port_rules.hpp"

namespace atomix::server::http {

class protocol {
 public:
  /// `write` appends about this much at most. Each connection may keep a copy of it.
  static constexpr std::size_t write_bytes = 64U << 10U;

  protocol() = default;
  protocol(const protocol&) = delete;
  protocol& operator=(const protocol&) = delete;
  virtual ~protocol() = default;

  virtual void read(std::string_view bytes) = 0;
  /// Call it after `read`, after `wake`, and until it appends nothing.
  virtual void write(std::string& output) = 0;
  /// Takes no further requests.
  virtual void shut_down() = 0;
  /// Whether the connection is to be closed once the output is sent.
  [[nodiscard]] virtual bool is_over() const = 0;
  /// Whether the client has yet to send the rest of a greeting or of headers.
  [[nodiscard]] virtual bool awaits_head() const = 0;
  /// HTTP/1 only: whether the request is complete, and the service has not answered yet.
  [[nodiscard]] virtual bool awaits_service() const { return false; }
};

/// The start of the HTTP/2 preface. These bytes suffice to tell the versions apart.
inline constexpr std::string_view http2_mark = "PRI ";

/// What a protocol needs of its connection. All of it outlives the protocol.
struct protocol_context {
  service& served;
  const port_rules& rules;
  caller& from;
  /// Tells the connection that there is something to write. It must not call into the protocol.
  std::function<void()> wake;
};

[[nodiscard]] std::unique_ptr<protocol> serve_http1(protocol_context context);
[[nodiscard]] std::unique_ptr<protocol> serve_http2(protocol_context context);

/// Returns `last` encoded in HTTP/1.1, as the last response of a connection.
[[nodiscard]] std::string http1_text(const response& last);
/// Returns the response to headers that exceed `port_rules::head_bytes_max`.
[[nodiscard]] response head_too_large(const protocol_context& context);

}  // namespace atomix::server::http
