// SPDX-License-Identifier: Apache-2.0
/// \file Accepts connections, and bounds what they hold together.
#pragma once

#include "server/http/connection.hpp"

#include "net/address.hpp"

#include <asio/io_context.hpp>

#include <list>
#include <map>

namespace atomix::server::http {

/// Returns one socket for each address of the host. Errors: as `net::transport::listen`.
[[nodiscard]] absl::StatusOr<std::list<asio::ip::tcp::acceptor>> bind_all(
    asio::io_context& loop, const net::address& local);

class listener : public std::enable_shared_from_this<listener> {
 public:
  /// Receives warnings, at most one a second.
  using warning_sink = std::function<void(const std::string&)>;

  listener(
      std::list<asio::ip::tcp::acceptor> sockets,
      service& served,
      const port_rules& rules,
      std::shared_ptr<net::tls_credentials> tls,
      warning_sink log);

  /// Call this at the start, and then several times a second.
  void tick(std::uint64_t now_ms);
  /// Stops accepting. Connections close when their exchanges have ended.
  void shut_down();
  [[nodiscard]] bool has_connections() const { return !open_.empty(); }

 private:
  void accept(asio::ip::tcp::acceptor& from);
  void on_failure(asio::ip::tcp::acceptor& from, const std::error_code& error);
  void accept_again();
  [[nodiscard]] bool is_busy() const;
  void add(asio::ip::tcp::socket socket);
  void flush_soon(connection& c);
  void flush_all();
  void limit_memory();
  void warn(const std::string& sentence);

  std::list<asio::ip::tcp::acceptor> sockets_;
  // Paused until the next tick, or until a connection closes.
  std::vector<asio::ip::tcp::acceptor*> resting_;
  const warning_sink log_;
  connection_context context_;
  std::list<std::shared_ptr<connection>> open_;  // the oldest first
  std::map<const connection*, std::list<std::shared_ptr<connection>>::iterator> places_;
  std::vector<std::weak_ptr<connection>> unflushed_;
  std::uint64_t next_check_ms_ = 0;
  std::uint64_t tls_reloads_ = 0;
  bool has_warned_ = false;  // a warning was logged in this second
};

}  // namespace atomix::server::http
