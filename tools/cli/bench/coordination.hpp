// SPDX-License-Identifier: Apache-2.0
/// \file `atomix bench work`: locks, leases, transactions, lists, watches and idle clients.
/// tools/benchmarks/competitors/etcd_load does the same work through etcd's client.
#pragma once

#include "tools/cli/bench/load.hpp"

namespace atomix::tools {

[[nodiscard]] std::vector<std::string> kinds_of_work();

/// Measures one kind of work, and stops at the first error of a call. Only idle clients that lose
/// their locks count as `errors`. After an error, SIGINT or SIGTERM it also removes what it has
/// made.
/// Requires: `kind` is one of `kinds_of_work`; each contender for the lock has a client.
[[nodiscard]] absl::StatusOr<load_result> measure_work(
    const std::string& kind, const std::vector<client>& clients, const load_options& options);

}  // namespace atomix::tools
