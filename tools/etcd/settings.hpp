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
};

struct port_settings {
  std::string listen;     ///< "[HOST:]PORT" or a URL; empty: there is no port
  std::string advertise;  ///< empty: the same
  bool requires_certificates = true;
  service_limits limits;
};

}  // namespace atomix::tools::etcd
