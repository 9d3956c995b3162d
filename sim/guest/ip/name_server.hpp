// SPDX-License-Identifier: Apache-2.0
/// \file The name server of one host. It knows the names of /etc/hosts, and no others.
///
/// It has the address of Docker's, 127.0.0.11, and answers over UDP and TCP. As there, it holds no
/// port, so a guest can listen at port 53 too.
#pragma once

#include "sim/guest/ip/ip_stack.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

enum class lookup_fate : std::uint8_t { answered, failed, ignored };

class name_server {
 public:
  /// `fate` is asked once for each query; without it, all are answered. The stack outlives the
  /// server.
  explicit name_server(ip_stack& stack, std::function<lookup_fate()> fate = {});
  name_server(const name_server&) = delete;
  name_server& operator=(const name_server&) = delete;
  ~name_server();

 private:
  struct connection {
    tcp_stream stream;
    std::string queries = {};  // each after two bytes with its size; the last may be incomplete
    bool is_served = false;    // `serve` is on the call stack
  };

  void on_packet(const packet& arrived);
  void open_connection(const packet& request);
  void serve(connection& one);
  /// Returns nothing if the server stays silent.
  [[nodiscard]] std::optional<std::string> reply_to(std::string_view query) const;

  ip_stack& stack_;
  std::function<lookup_fate()> fate_;
  std::map<std::uint64_t, std::shared_ptr<connection>> connections_;
};

}  // namespace atomix::guest
