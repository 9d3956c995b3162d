// SPDX-License-Identifier: Apache-2.0
/// \file One attempt to reach an address: look-up, then every address the name has, in time.
/// Internal to the TCP transport.
#pragma once

#include "net/address.hpp"
#include "net/tcp/tcp_lookup.hpp"

#include "raft/base/forks.hpp"

#include <absl/status/status.h>
#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix::net {

/// Owned by the caller that waits for it. Destroying it cancels the attempt, without an answer.
class dial_attempt : public std::enable_shared_from_this<dial_attempt> {
 public:
  /// Called once, from the event loop: with an open socket, or with the reason.
  using answer = std::function<void(const absl::Status&, asio::ip::tcp::socket)>;

  dial_attempt(asio::io_context& loop, address remote, answer done);
  void start(std::chrono::milliseconds timeout);

 private:
  void look_up();
  void looked_up(const found_addresses& found);
  void try_next();
  void open_socket(const asio::ip::tcp& protocol);
  void tried(const std::error_code& result);
  void finish(const absl::Status& status);

  asio::ip::tcp::socket socket_;
  closed_in_children socket_mark_;
  asio::steady_timer timer_;
  address remote_;
  std::unique_ptr<tcp_lookup> lookup_;  // if the host is a name
  answer done_;                         // empty once called
  std::chrono::steady_clock::time_point deadline_;
  std::vector<asio::ip::tcp::endpoint> endpoints_;
  std::size_t next_ = 0;
};

}  // namespace atomix::net
