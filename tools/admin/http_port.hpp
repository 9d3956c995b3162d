// SPDX-License-Identifier: Apache-2.0
/// \file A listening port that answers one HTTP request on each connection. httplib parses and
/// formats; its own loop ends at the first failed `accept`, and reads requests without a limit.
#pragma once

#include "net/address.hpp"
#include "net/tls_credentials.hpp"

#include <httplib.h>

#include <atomic>
#include <future>
#include <list>
#include <memory>

#include "tools/os/stop_signals.hpp"

namespace atomix::tools {

class http_port : private httplib::Server {
 public:
  /// `serve` runs on several threads at once. With `tls`, a client certificate is optional.
  http_port(std::shared_ptr<net::tls_credentials> tls, httplib::Headers defaults, Handler serve);
  http_port(const http_port&) = delete;
  http_port& operator=(const http_port&) = delete;
  /// Waits for the requests that are being answered.
  ~http_port() override;

  /// Starts to serve, and returns the port. Errors: unavailable.
  [[nodiscard]] absl::StatusOr<std::uint16_t> open(const net::address& local);

 private:
  struct connection {
    int socket = -1;                     // closed when the connection leaves the list
    std::atomic<bool> is_served{false};  // else it waits for the client, and may be evicted
    std::atomic<bool> is_done{false};
    std::future<void> thread;
  };
  using connections = std::list<connection>;  // the oldest first

  void accept_all();
  void add(int socket);
  void drop(connections::iterator which);
  void answer(connection& c);

  const std::shared_ptr<net::tls_credentials> tls_;
  const bell stopping_;
  const bell finished_;      // rings when a connection is done
  connections connections_;  // of the accepting thread
  std::future<void> accepting_;
};

}  // namespace atomix::tools
