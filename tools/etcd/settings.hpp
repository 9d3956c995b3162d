// SPDX-License-Identifier: Apache-2.0
/// \file The options of `atomix server` that begin with `--etcd-`.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace atomix::tools::etcd {

struct service_limits {
  std::uint64_t request_bytes = 3U << 19U;  ///< of a write
  std::uint32_t txn_ops = 128;              ///< conditions, and steps of a branch
  std::chrono::milliseconds progress_interval{5'000};
  // No option sets these. The simulator lowers them.
  std::uint64_t unread_bytes = 1U << 20U;    ///< of a stream; then it gets no more
  std::uint64_t response_bytes = 1U << 20U;  ///< of events; many clients take only four times this
  std::uint64_t fragment_bytes = 2U << 20U;  ///< of the events of one revision
};

struct port_settings {
  std::string listen;     ///< "[HOST:]PORT" or a URL; empty: there is no port
  std::string advertise;  ///< empty: the same
  bool requires_certificates = true;
  service_limits limits;
};

}  // namespace atomix::tools::etcd
