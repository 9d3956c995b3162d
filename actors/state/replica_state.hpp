// SPDX-License-Identifier: Apache-2.0
/// \file The replicated state of a replica as a snapshot: its parts, and how it is loaded.
///
/// The parts of a snapshot after the first one: sessions and directory, then for each resource its
/// number with the shape of its state, and that state.
#pragma once

#include "resources/host/directory.hpp"
#include "resources/host/machine_registry.hpp"
#include "resources/host/session_table.hpp"

#include "raft/core/entry.hpp"
#include "raft/storage/file_system.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/container/btree_map.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace atomix::actors {

using machine_map =
    absl::btree_map<resources::resource_number, std::shared_ptr<resources::machine_host>>;

/// The header that precedes a machine's state in a snapshot.
struct machine_label {
  resources::resource_number number = 0;
  std::string shape;
  std::optional<resources::type_version> stayed_at = {};  ///< see `machine_host::stayed_at`
};
[[nodiscard]] std::string encode_label(const machine_label& label);
[[nodiscard]] std::optional<machine_label> decode_label(const std::string& bytes);
/// Returns the header that precedes the sessions and the directory. For `used_revision`, see
/// `commit_context`.
[[nodiscard]] std::string label_of_tables(std::uint64_t used_revision);

struct decoded_snapshot {
  raft::log_start start;
  resources::session_table sessions;
  resources::directory directory;
  machine_map machines;
  std::uint64_t bytes = 0;  ///< the file's size
  std::uint64_t used_revision = 0;
};
/// Loads a snapshot.
/// Errors: data_loss – it is damaged; failed_precondition – it is from an incompatible program.
[[nodiscard]] absl::StatusOr<std::shared_ptr<decoded_snapshot>> load_state(
    raft::file_system& files, const std::string& path, const resources::machine_registry& registry);
[[nodiscard]] absl::StatusOr<std::shared_ptr<decoded_snapshot>> load_state(
    raft::snapshot_reader& from, const resources::machine_registry& registry);

/// Like `load_state`, but skips the machines, so that their types need not be known.
[[nodiscard]] absl::StatusOr<std::shared_ptr<decoded_snapshot>> load_tables(
    raft::file_system& files, const std::string& path);

}  // namespace atomix::actors
