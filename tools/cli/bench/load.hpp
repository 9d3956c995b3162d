// SPDX-License-Identifier: Apache-2.0
/// \file A closed loop of map operations: a fixed number is outstanding, each completion starts the
/// next. Latencies are those that the caller sees.
#pragma once

#include "actors/client.hpp"

#include <absl/status/statusor.h>
#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tools/cli/bench/histogram.hpp"
#include "tools/cli/bench_operation.hpp"

namespace atomix::tools {

enum class load_kind : std::uint8_t {
  write,
  read,   ///< linearizable
  mixed,  ///< half of each
};

struct load_options {
  load_kind kind = load_kind::write;
  std::size_t clients = 8;       ///< number of sessions
  std::size_t outstanding = 64;  ///< operations in flight, over all sessions
  std::size_t value_bytes = 256;
  std::uint64_t keys = 10'000;
  std::chrono::milliseconds time{10'000};
  std::chrono::milliseconds warmup{1000};
  std::vector<pid_t> pids;  ///< the servers, for their CPU time
  /// If set, makes the write to measure instead of a map's `put`: see `bench_operation.hpp`.
  bench_operation (*write)(const client& c) = nullptr;
  bool counters = false;  ///< each key is a counter, not an entry of a map
  /// Returns whether a snapshot is in progress. If set, it is called ten times a second.
  std::function<bool()> in_snapshot;
};

struct load_result {
  histogram latencies;    ///< latencies of successful operations, in nanoseconds
  histogram in_snapshot;  ///< latencies during snapshots; these are not in `latencies`
  std::uint64_t errors = 0;
  double seconds = 0;
  std::uint64_t server_memory_bytes = 0;  ///< resident memory of all servers, at the end
  double server_cpu_seconds = 0;
};

/// Runs the load over the given sessions (one client each).
[[nodiscard]] absl::StatusOr<load_result> run_load(
    const std::vector<client>& clients, const load_options& options);

}  // namespace atomix::tools
