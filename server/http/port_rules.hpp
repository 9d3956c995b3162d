// SPDX-License-Identifier: Apache-2.0
/// \file The limits of a port, and whom it admits.
#pragma once

#include <cstddef>

namespace atomix::server::http {

struct port_rules {
  /// Connections are also limited to half of the process's descriptors.
  std::size_t connections_max = 10'000;
  std::size_t head_bytes_max = 80U << 10U;
  /// The time limit for the handshake and the headers together, and again for taking the last
  /// response.
  int client_seconds_max = 10;
  /// If true, each connection carries one HTTP/1 request. A client that is slow with any part of it
  /// loses its connection, at the latest to a new client when all are in use.
  bool has_single_requests = false;
  /// If true and there is TLS, plain connections are refused in every mode, and the TLS files are
  /// checked for changes before each handshake.
  bool is_https_for_all = false;
  /// Whether clients that use TLS must present a certificate.
  bool requires_certificate = true;
};

}  // namespace atomix::server::http
