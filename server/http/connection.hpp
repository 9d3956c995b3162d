// SPDX-License-Identifier: Apache-2.0
/// \file The socket of one client, with TLS or without.
#pragma once

#include "server/http/protocol.hpp"

#include "net/byte_stream.hpp"

#include <asio/ip/tcp.hpp>

namespace atomix::server::http {

class connection;

/// What the connections of a port share. It outlives all open connections.
struct connection_context {
  service& served;
  port_rules rules;
  std::shared_ptr<net::tls_credentials> tls;  ///< null: the port has no TLS
  /// Called when a connection has something to write. Call `flush` at the end of the loop's turn.
  std::function<void(connection&)> on_output;
  /// Called when a connection has closed. `why` is an error only if the operator should be told.
  std::function<void(connection&, const absl::Status& why)> on_closed;
  std::uint64_t now_ms = 0;
  std::string input = std::string(256U << 10U, '\0');
  std::string decoded = {};
};

class connection : public std::enable_shared_from_this<connection> {
 public:
  connection(connection_context& context, asio::ip::tcp::socket socket);

  /// Reads what the client has sent already.
  void start() { read(); }
  void flush();
  /// Call this once a second. It closes the connection if the client is stuck, or its certificate
  /// has expired.
  void check(bool have_tls_files_changed);
  /// Makes the connection close once its exchanges have ended.
  void shut_down();
  void close(const absl::Status& why = {});

  /// Returns the bytes that the connection holds, weighted by how long it has been stalled.
  [[nodiscard]] double burden() const {
    const std::uint64_t stalled_ms = context_.now_ms - caller_.active_ms;
    return static_cast<double>(caller_.held_bytes)
           * static_cast<double>(100 + std::min<std::uint64_t>(stalled_ms, 10'000));
  }
  /// Whether a single request is complete, and its answer is not ready yet.
  [[nodiscard]] bool awaits_service() const;
  [[nodiscard]] const std::string& remote_host() const { return remote_host_; }

 private:
  void await_input();
  void read();
  void decode(std::string_view bytes);
  void choose_stream(std::string_view first);
  void choose_protocol(std::string_view first);
  void wake();
  void finish();
  [[nodiscard]] bool is_stuck() const;
  [[nodiscard]] bool is_over() const;

  connection_context& context_;
  asio::ip::tcp::socket socket_;
  std::string remote_host_;
  caller caller_;
  std::unique_ptr<net::byte_stream> stream_;  // null before the first byte
  std::string first_bytes_;                   // buffered until the protocol is known
  std::unique_ptr<protocol> protocol_;
  std::string unsent_;
  absl::Status refusal_;  // if an error, the connection closes once the output is sent
  std::optional<std::int64_t> expires_s_;
  int stuck_s_ = 0;
  bool has_written_ = false;
  bool has_input_ended_ = false;
  bool is_shut_down_ = false;
  bool is_finished_ = false;  // all is sent, and the client has yet to close its end
  bool is_woken_ = false;     // `flush` will be called
};

}  // namespace atomix::server::http
