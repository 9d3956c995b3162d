// SPDX-License-Identifier: Apache-2.0
/// \file HTTP/1.1 and HTTP/2 for one connection: from bytes to calls, and back. They have no
/// socket.
#pragma once

#include "tools/etcd/call.hpp"

namespace atomix::tools::etcd {

class http_protocol {
 public:
  /// `write` appends about this much at most.
  static constexpr std::size_t write_bytes = 256U << 10U;

  http_protocol() = default;
  http_protocol(const http_protocol&) = delete;
  http_protocol& operator=(const http_protocol&) = delete;
  virtual ~http_protocol() = default;

  virtual void read(std::string_view bytes) = 0;
  /// Call it after `read`, after `wake`, and until it appends nothing.
  virtual void write(std::string& output) = 0;
  /// Takes no further calls.
  virtual void shut_down() = 0;
  /// The connection is to be closed once the output is sent.
  [[nodiscard]] virtual bool is_over() const = 0;
  /// The client owes the rest of a greeting or of headers.
  [[nodiscard]] virtual bool awaits_head() const = 0;
};

/// So many bytes tell the versions apart.
inline constexpr std::string_view http2_mark = "PRI ";

/// `wake` says that there is something to write. It must not call back.
[[nodiscard]] std::unique_ptr<http_protocol> serve_http1(
    call_opener open, std::function<void()> wake);
[[nodiscard]] std::unique_ptr<http_protocol> serve_http2(
    call_opener open, std::function<void()> wake);

}  // namespace atomix::tools::etcd
