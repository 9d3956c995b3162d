// SPDX-License-Identifier: Apache-2.0
/// \file Reads all that a replica's actors start from.
#pragma once

#include "actors/base/world.hpp"
#include "actors/rules/replica_start.hpp"
#include "actors/state/replica_state.hpp"

#include "raft/storage/log.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <memory>

namespace atomix::actors {

struct opened_directory {
  raft::log_options options;
  std::shared_ptr<raft::log> log;
  raft::opened_log found;
  std::shared_ptr<decoded_snapshot> snapshot;  ///< null: there is none
  log_of_members known;
  member_notes notes;
  membership_setup members;
  bool was_admitted = false;  ///< its damaged files were set aside just now
};

/// Opens the data directory in `world.files`, or makes it. Blocks for as long as recovery takes.
/// Errors: those of `raft::log::open` and `members_to_begin_with`.
[[nodiscard]] absl::StatusOr<opened_directory> open_directory(
    const world& world, const replica_setup& setup);

}  // namespace atomix::actors
