// SPDX-License-Identifier: Apache-2.0
/// \file The services that a client offers directly to other clients, and the requests in progress
/// on each accepted connection.
#pragma once

#include "net/transport.hpp"
#include "net/wire.pb.h"
#include "resources/handle/direct_port.hpp"

#include <map>

namespace atomix::actors {

class direct_services {
 public:
  explicit direct_services(net::transport& network) : network_(network) {}

  /// Registers a service. A null `handle` removes it.
  void serve(const std::string& name, const direct_port::service& handle);
  void on_accepted(net::connection_id connection);
  /// Ignores a connection that was not accepted.
  void on_named(net::connection_id connection, const std::string& principal);
  void on_closed(net::connection_id connection) { senders_.erase(connection); }
  /// Requires: the connection was accepted, and is open.
  [[nodiscard]] const std::string& principal_of(net::connection_id connection) const {
    return senders_.at(connection).principal;
  }
  /// Returns the service that must handle the request, or null if the request was refused.
  [[nodiscard]] direct_port::service admit(
      net::connection_id connection, const wire::DirectRequest& request);
  void answer(
      net::connection_id connection, std::uint64_t id, const absl::StatusOr<std::string>& result);

 private:
  struct sender {
    std::string principal;
    std::size_t in_progress = 0;
  };

  net::transport& network_;
  std::map<std::string, direct_port::service> services_;
  std::map<net::connection_id, sender> senders_;
};

}  // namespace atomix::actors
