// SPDX-License-Identifier: Apache-2.0
/// \file The keys and leases of an etcd at one revision, from a server or from a snapshot.
#pragma once

#include "resources/store/store.pb.h"

#include <absl/status/statusor.h>

#include <cstdint>
#include <string>
#include <vector>

namespace atomix::tools::etcd_import {

namespace kv = resources::store::proto;
using entry_list = std::vector<kv::Entry>;

/// The size that pages and parts of an import aim at.
inline constexpr std::uint64_t page_bytes = 1U << 20U;
inline constexpr std::uint64_t page_keys_max = 1'000;

class etcd_source {
 public:
  etcd_source() = default;
  etcd_source(const etcd_source&) = delete;
  etcd_source& operator=(const etcd_source&) = delete;
  virtual ~etcd_source() = default;

  /// 0 if it is not known, as in a snapshot.
  [[nodiscard]] virtual std::uint64_t cluster_id() const = 0;
  [[nodiscard]] virtual std::int64_t revision() const = 0;
  [[nodiscard]] virtual std::uint64_t key_count() const = 0;
  [[nodiscard]] virtual const std::vector<std::int64_t>& lease_ids() const = 0;
  /// Returns the time that the lease was granted; 0 if it has ended.
  [[nodiscard]] virtual absl::StatusOr<std::int64_t> seconds_of(std::int64_t lease) = 0;

  /// Returns the next entries in the order of their keys; none at the end.
  [[nodiscard]] virtual absl::StatusOr<entry_list> next_page() = 0;

  /// Returns a sentence on what a copy may lack; empty if it lacks nothing.
  [[nodiscard]] virtual std::string warning() = 0;
};

}  // namespace atomix::tools::etcd_import
