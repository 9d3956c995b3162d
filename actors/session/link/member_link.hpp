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
  /// Queues a query, which the first `flush` after the member's hello sends.
  /// Requires: `read_from` is set.
  void add(const net::query_request& query);
  void flush();
  void close();
  /// Like `close`, but keeps a connection that is still being dialled. Both drop the unsent
  /// queries.
  void close_unless_dialling();

  void on_opened();
  /// Returns the encoded responses in the frame. `cluster` is the UUID of the session's cluster, or
  /// empty.
  /// Errors: failed_precondition – the member is of another cluster; unavailable – the member is
  ///         unusable for another reason.
  [[nodiscard]] absl::StatusOr<std::string_view> read(
      const net::frame& frame, const std::string& cluster);

 private:
  net::transport& network_;
  net::connection_handler& handler_;
  const session_options& options_;
  std::optional<net::connection_id> connection_;
  bool is_open_ = false;
  std::optional<std::string> its_cluster_;  // the member's cluster; none before its hello
  std::string first_cluster_name_;
  net::request_writer out_;
};

}  // namespace atomix::actors
