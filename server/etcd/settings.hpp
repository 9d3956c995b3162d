// SPDX-License-Identifier: Apache-2.0
/// \file The options of `atomix server` that begin with `--etcd-`.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace atomix::server::etcd {

struct service_limits {
  std::uint64_t request_bytes = 3U << 19U;  ///< the largest write request
  std::uint32_t txn_ops = 128;              ///< the most conditions, and the most steps of a branch
  std::chrono::milliseconds progress_interval{5'000};
  // No option sets these. The simulator lowers them.
  std::uint64_t unread_bytes = 1U << 20U;  ///< a stream with this much unread output gets no more
  /// Events in one response; many clients accept only four times this.
  std::uint64_t response_bytes = 1U << 20U;
  std::uint64_t fragment_bytes = 2U << 20U;  ///< splits the events of one revision into fragments
};

/// What a client must show on a port with TLS.
enum class client_certificates : std::uint8_t {
  required,
  optional,  ///< a certificate or a password
  none,      ///< nothing, until there are access rules or passwords
};

struct port_settings {
  std::string listen;     ///< "[HOST:]PORT" or a URL; empty: there is no port
  std::string advertise;  ///< empty: the same as `listen`
  client_certificates certificates = client_certificates::required;
  service_limits limits;
};

}  // namespace atomix::server::etcd
