// SPDX-License-Identifier: Apache-2.0
/// \file The connection of a session to the member that answers its queries. It is made on demand.
#pragma once

#include "actors/session/session_options.hpp"

#include "net/batch_writer.hpp"
#include "net/transport.hpp"
#include "net/wire.pb.h"

namespace atomix::actors {

class member_link {
 public:
  /// All arguments outlive the link.
  member_link(
      net::transport& network, net::connection_handler& handler, const session_options& options)
      : network_(network), handler_(handler), options_(options) {}

  [[nodiscard]] bool uses(net::connection_id connection) const { return connection_ == connection; }
  /// It is sent by the first `flush` after the member's hello. Requires: `read_from` is set.
  void add(const net::query_request& query);
  void flush();
  void close();
  /// Drops the queries that were not sent, in both cases.
  void close_unless_dialling();

  void on_opened();
  /// The encoded responses in the frame. `cluster` is the UUID of the session's cluster, or empty.
  /// Errors: failed_precondition – it is of another cluster; unavailable – why else it is of no
  /// use.
  [[nodiscard]] absl::StatusOr<std::string_view> read(
      const net::frame& frame, const std::string& cluster);

 private:
  net::transport& network_;
  net::connection_handler& handler_;
  const session_options& options_;
  std::optional<net::connection_id> connection_;
  bool is_open_ = false;
  std::optional<std::string> its_cluster_;  // none before its hello
  net::request_writer out_;
};

}  // namespace atomix::actors
