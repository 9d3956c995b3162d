// SPDX-License-Identifier: Apache-2.0
/// \file The addresses of the names that datagrams go to, kept for some seconds.
#pragma once

#include "net/tcp/tcp_lookup.hpp"

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace atomix::net {

/// Used on the thread of its loop. Old addresses stay in use while a name is looked up again, and
/// if that fails.
class udp_names {
 public:
  using addresses = std::vector<asio::ip::address>;
  using sender = std::function<void(const addresses&)>;

  explicit udp_names(asio::any_io_executor loop) : loop_(std::move(loop)) {}

  /// Returns the name's addresses, or null if none are known yet. Starts a look-up if one is due.
  [[nodiscard]] const addresses* find(const std::string& name);
  /// Calls `send` when the look-up that `find` has started succeeds. Drops it if no look-up runs,
  /// or if too many `bytes` wait for this one.
  void await(const std::string& name, std::size_t bytes, sender send);

 private:
  using clock = std::chrono::steady_clock;
  struct entry {
    addresses known;
    clock::time_point due;  // when the next look-up is due
    std::unique_ptr<tcp_lookup> lookup;
    std::vector<sender> waiting;
    std::size_t waiting_bytes = 0;
  };

  void forget_unused(clock::time_point now);
  static void on_answer(entry& name, const found_addresses& found);

  asio::any_io_executor loop_;
  std::map<std::string, entry> entries_;
};

}  // namespace atomix::net
