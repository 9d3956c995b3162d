// SPDX-License-Identifier: Apache-2.0
/// \file Creates a cluster, as `atomix init` does.
#pragma once

#include "net/tls_options.hpp"

#include <absl/status/statusor.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace atomix {

/// What `init_cluster` has found.
enum class init_outcome : std::uint8_t {
  /// The members were empty, and are a cluster now. Calls at the same time may all get this.
  created,
  existed,  ///< nothing was changed
};

/// Creates a cluster of the members that `servers` list, once each of them answers as empty, and
/// waits for its leader. Changes nothing in an existing cluster. `cluster` is the name that the
/// servers must have; empty: any. May be repeated.
/// Errors: unavailable – a member is silent, or has data but no leader; failed_precondition – the
///         lists differ. After unavailable the cluster may yet be created.
[[nodiscard]] absl::StatusOr<init_outcome> init_cluster(
    const std::vector<std::string>& servers,
    std::chrono::milliseconds timeout,
    const tls_options& tls = {},
    const std::string& cluster = {});

}  // namespace atomix
