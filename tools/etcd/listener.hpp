// SPDX-License-Identifier: Apache-2.0
/// \file Accepts connections, and bounds what they hold together.
#pragma once

#include "actors/base/world.hpp"

#include <asio/io_context.hpp>

#include <list>
#include <set>

#include "tools/etcd/connection.hpp"

namespace atomix::tools::etcd {

/// One socket for each address of the host. Errors: as `net::transport::listen`.
[[nodiscard]] absl::StatusOr<std::list<asio::ip::tcp::acceptor>> bind_all(
    asio::io_context& loop, const net::address& local);

class listener : public std::enable_shared_from_this<listener> {
 public:
  listener(
      std::list<asio::ip::tcp::acceptor> sockets,
      front_end& services,
      std::shared_ptr<const net::tls_credentials> tls,
      actors::log_sink log);

  /// At the start, and then about ten times a second.
  void tick(std::uint64_t now_ms);
  /// Accepts no more. Connections close when their calls have ended.
  void shut_down();
  [[nodiscard]] bool has_connections() const { return !open_.empty(); }

 private:
  void accept(asio::ip::tcp::acceptor& from);
  void add(asio::ip::tcp::socket socket);
  void flush_soon(connection& c);
  void flush_all();
  void limit_memory();
  void warn(const std::string& sentence);

  std::list<asio::ip::tcp::acceptor> sockets_;
  std::vector<asio::ip::tcp::acceptor*> resting_;  // until the next tick
  const actors::log_sink log_;
  connection_context context_;
  std::set<std::shared_ptr<connection>> open_;
  std::vector<std::weak_ptr<connection>> unflushed_;
  std::uint64_t next_check_ms_ = 0;
  std::uint64_t tls_reloads_ = 0;
  bool has_warned_ = false;  // in this second
};

}  // namespace atomix::tools::etcd
