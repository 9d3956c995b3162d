// SPDX-License-Identifier: Apache-2.0
/// \file One listening socket. Internal to the TCP transport.
#pragma once

#include "net/tcp/tcp_connection.hpp"

#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>

#include <memory>
#include <system_error>

namespace atomix::net {

/// `[::]` takes both families whatever the system's default is, or only IPv4 if there is no IPv6.
[[nodiscard]] std::error_code open_and_listen(
    asio::ip::tcp::acceptor& acceptor, asio::ip::tcp::endpoint local);

/// Accepts connections until it is destroyed, one after the other. It leaves some descriptors to
/// the rest of the process: clients must not keep a server from opening its own files.
class tcp_listener : public std::enable_shared_from_this<tcp_listener> {
 public:
  tcp_listener(std::shared_ptr<tcp_connections> all, connection_handler& handler);

  [[nodiscard]] std::error_code bind(const asio::ip::tcp::endpoint& local);
  void accept();
  void pause();
  void resume();
  [[nodiscard]] std::uint16_t port() const;

 private:
  void accepted(const std::error_code& error, asio::ip::tcp::socket socket);
  void take(asio::ip::tcp::socket socket);
  void wait_for_descriptors(const std::error_code& error);

  std::shared_ptr<tcp_connections> all_;
  connection_handler& handler_;
  asio::ip::tcp::acceptor acceptor_;
  closed_in_children acceptor_mark_;
  asio::steady_timer retry_;
  bool paused_ = false;
  bool busy_ = false;       // waits for the next connection, or for a descriptor
  bool exhausted_ = false;  // the handler knows that no descriptor is left
};

}  // namespace atomix::net
