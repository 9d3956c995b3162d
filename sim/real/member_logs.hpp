// SPDX-License-Identifier: Apache-2.0
/// \file What the members of a cluster have on their disks when the run is over.
#pragma once

#include "sim/service/history/log_order_check.hpp"

#include "raft/core/entry.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <string>
#include <vector>

namespace atomix::sim::real {

/// Reads the log of an unused data directory with the real recovery code.
[[nodiscard]] absl::StatusOr<std::vector<raft::entry>> read_log(
    const std::string& directory, const std::string& member);

/// The first `committed` entries, which all logs must agree on.
/// Errors: data_loss – the logs differ, and the message says where; failed_precondition – they do
///         not begin at 1.
[[nodiscard]] absl::StatusOr<std::vector<sim::committed_entry>> committed_part(
    const std::vector<std::vector<raft::entry>>& logs, std::uint64_t committed);

}  // namespace atomix::sim::real
