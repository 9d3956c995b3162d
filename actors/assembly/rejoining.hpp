// SPDX-License-Identifier: Apache-2.0
/// \file How a member with a damaged data directory returns to its cluster. It may have lost votes,
/// so it becomes a new member of the same name.
///
///   damaged --> applicant: in memory, no vote --admitted--> files set aside --> learner --> voter
///
/// The applicant changes no file, and answers no message of Raft.
#pragma once

#include "actors/rules/cluster_note.hpp"
#include "actors/rules/replica_setup.hpp"

#include "raft/storage/file_system.hpp"

#include <absl/status/statusor.h>

#include <memory>
#include <optional>
#include <string>

namespace atomix::actors {

/// Locks the damaged directory for as long as it lives.
class applicant {
 public:
  /// `seed` gives the new identity.
  /// Errors: `damage` itself, with the reason why the member cannot rejoin.
  [[nodiscard]] static absl::StatusOr<applicant> begin(
      raft::file_system& files,
      const replica_setup& setup,
      const absl::Status& damage,
      std::uint64_t seed);

  /// The files on which its actors run.
  [[nodiscard]] raft::file_system& memory() const { return *memory_; }
  /// Returns the setup with which to open the directory in `memory`.
  [[nodiscard]] replica_setup adapt(replica_setup setup) const;
  /// Records durably that a leader has admitted it. The next start sets the damaged files aside.
  [[nodiscard]] absl::Status record_admission() const;

 private:
  applicant() = default;

  raft::file_system* files_ = nullptr;
  std::string directory_;
  std::unique_ptr<raft::directory_lock> lock_;
  std::shared_ptr<raft::file_system> memory_;
  std::string uuid_;
  cluster_note known_;
};

/// If the member was admitted, sets its damaged files aside, and makes a directory with its new
/// identity. Returns whether it was. It is safe to interrupt and repeat.
[[nodiscard]] absl::StatusOr<bool> finish_admission(
    raft::file_system& files, raft::log_options options);

}  // namespace atomix::actors
