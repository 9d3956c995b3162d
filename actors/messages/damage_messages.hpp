// SPDX-License-Identifier: Apache-2.0
/// \file The messages between the actors of a replica about damaged files. Included by
/// messages.hpp.
#pragma once

#include "raft/base/ids.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace atomix::actors {

/// An entry that this replica has applied cannot be sent. `why` has a `raft::damaged_segment`.
struct damage_found {
  absl::Status why;
};
/// To the node: no snapshot can replace the damaged file.
struct repair_impossible {
  absl::Status why;
};
struct scrub_due {};
/// From the disk worker: what one step of the scrubber has found.
struct scrub_step {
  enum class progress : std::uint8_t { goes_on, complete, given_up };
  progress pass = progress::goes_on;
  std::uint64_t bytes = 0;
  absl::Status damage = {};
  index_t snapshot = {};                    ///< the damaged one; none: the damage is in the log
  std::vector<std::string> rewritten = {};  ///< why small files were written again
};
struct repair_due {};
/// From the disk worker: the result of `raft::log::leave_segment`.
struct segment_left {
  std::uint64_t sequence = 0;
  absl::StatusOr<std::optional<index_t>> upto;
};

}  // namespace atomix::actors
