// SPDX-License-Identifier: Apache-2.0
/// \file The limits of a port, and whom it admits.
#pragma once

#include <cstddef>

namespace atomix::tools::http {

struct port_rules {
  /// Half of the process's descriptors are a limit too.
  std::size_t connections_max = 10'000;
  std::size_t head_bytes_max = 80U << 10U;
  /// For the handshake and the headers together, and again for taking the last response.
  int client_seconds_max = 10;
  /// A connection has one request, in HTTP/1. A client that is slow with any part of it loses its
  /// connection, at the latest to a new client when all are in use.
  bool has_single_requests = false;
  /// With TLS: plain connections are refused whatever the mode. The files are checked for changes
  /// before each handshake.
  bool is_https_for_all = false;
  /// Of clients that use TLS.
  bool requires_certificate = true;
};

}  // namespace atomix::tools::http
